import { describe, expect, test } from "vitest";
import { lastForm } from "../../test/support/forms.ts";
import { PARTITIONS_MAX } from "../base/limits.ts";
import { hashPartitionOf } from "../engine/shuffle/partition-of.ts";
import { partitionFunction } from "../engine/task/partition.ts";
import { text } from "../formats/text/text.ts";
import { bigint } from "./codec/bigint.ts";
import { boolean } from "./codec/boolean.ts";
import { bytes } from "./codec/bytes.ts";
import type { AnyKeyCodec } from "./codec/codec.ts";
import { date } from "./codec/date.ts";
import { float } from "./codec/float.ts";
import { grouped } from "./codec/grouped.ts";
import { int } from "./codec/int.ts";
import { nothing } from "./codec/nothing.ts";
import { optional } from "./codec/optional.ts";
import { string } from "./codec/string.ts";
import { tuple } from "./codec/tuple.ts";
import { identity } from "./functions.ts";
import { defineJob } from "./job.ts";
import { hash, hashOf } from "./partitioner.ts";

/** The partition of a key by `hash()`, with the maximum number of partitions. */
function partitionOf(codec: AnyKeyCodec, key: unknown): number {
  const { definition } = defineJob({
    input: text(),
    intermediate: { key: codec, value: nothing() },
    partition: hash(),
    map() {},
    reduce: identity,
  });
  const find =
    partitionFunction(definition, PARTITIONS_MAX, undefined) ?? hashPartitionOf(PARTITIONS_MAX);
  const encoded = lastForm(codec, key);
  return find(encoded, 0, encoded.length);
}

const LONG = "0123456789".repeat(100);
const BEYOND_ASCII = "Ähre, 麦穗 🌾";

// These numbers must never change: users read single parts of stored outputs, and read several
// outputs together part by part. If a test fails, the code is wrong, not the number.
describe("partitions are the same in all versions:", () => {
  test.each<[string, AnyKeyCodec, unknown, number]>([
    ["an empty string", string(), "", 98_923],
    ["a short string", string(), "a", 41_715],
    ["a word", string(), "sheaf", 82_692],
    ["a long string", string(), LONG, 58_775],
    ["a string beyond ASCII", string(), BEYOND_ASCII, 69_645],
    ["no bytes", bytes(), new Uint8Array(), 98_923],
    ["bytes", bytes(), Uint8Array.of(0, 127, 128, 255), 42_773],
    ["zero", int(), 0, 23_349],
    ["an int", int(), 1999, 89_582],
    ["a negative int", int(), -1, 99_568],
    ["a float", float(), 0.1, 2689],
    ["a bigint", bigint(), -(2n ** 70n), 94_769],
    ["a boolean", boolean(), true, 57_223],
    ["a date", date(), new Date("2004-12-06T00:00:00Z"), 68_960],
    ["what is missing", optional(string()), undefined, 94_203],
    ["a tuple", tuple(string(), int()), ["sheaf", 1999], 25_609],
    ["the first of a group", grouped(string(), int()), ["sheaf", 1], 61_987],
    ["the last of a group", grouped(string(), int()), ["sheaf", 1999], 61_987],
  ])("hash() of %s", (_what, codec, key, partition) => {
    expect(partitionOf(codec, key)).toBe(partition);
  });

  test.each([
    ["an empty text", "", 725_515_275],
    ["a short text", "a", 444_641_715],
    ["a word", "sheaf", 1_741_399_044],
    ["a long text", LONG, 1_195_975_127],
    ["a text beyond ASCII", BEYOND_ASCII, 778_685_997],
  ])("hashOf() of %s", (_what, key, expected) => {
    expect(hashOf(key)).toBe(expected);
  });
});
