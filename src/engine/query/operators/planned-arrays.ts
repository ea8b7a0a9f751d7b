/**
 * Makes `from(array)` mean the planner's array in every thread. Each thread evaluates the job's
 * module, which may shuffle the array or put the time into it. So a step carries its records.
 */

import { inspect } from "node:util";
import { crc32 } from "node:zlib";
import type { Shape } from "../../../api/batch.ts";
import { ByteReader, ByteWriter } from "../../../base/bytes/bytes.ts";
import { hashBytes } from "../../../base/bytes/hash.ts";
import type { WholeGraph } from "../physical/add-writers.ts";
import { RecordDecoder } from "./encoding/record-decoder.ts";
import { RecordEncoder } from "./encoding/record-encoder.ts";
import type { PlannedArray, Work } from "./work.ts";

const WHOLE = { depth: 8, maxArrayLength: null, maxStringLength: null };

/** An array is encoded once, before any function can change its records. */
const encoded = new WeakMap<object, Omit<PlannedArray, "source">>();

/** The arrays among these inputs. Beyond `bytesMax`, they have only their digests. */
export function plannedArrays(
  { sources }: WholeGraph,
  roots: readonly object[],
  bytesMax: number,
): PlannedArray[] {
  let left = bytesMax;
  return sources.flatMap(({ array, operator }, source) => {
    if (array === undefined || !roots.includes(operator)) return [];
    const { digest, data } = encodedOnce(array);
    left -= data?.length ?? 0;
    return { source, digest, data: left >= 0 ? data : undefined };
  });
}

/** Gives this thread the planner's records. False if they differ, and have not come along. */
export function adoptArrays({ sources }: WholeGraph, { arrays = [] }: Work): boolean {
  return arrays.every(({ source, digest, data }) => {
    const array = sources[source]!.array!;
    // Equal records stay, because functions may know them by their identity.
    if (encodedOnce(array).digest === digest) return true;
    if (data === undefined) return false;
    const [shapes, base64] = JSON.parse(data) as [Shape[], string];
    const [decoder, reader] = [
      new RecordDecoder(shapes),
      new ByteReader(Buffer.from(base64, "base64")),
    ];
    for (const index of array.keys()) array[index] = decoder.read(reader);
    encoded.set(array, { digest, data });
    return true;
  });
}

function encodedOnce(array: readonly unknown[]): Omit<PlannedArray, "source"> {
  if (!encoded.has(array)) {
    const data = dataOf(array);
    const bytes = Buffer.from(data ?? inspect(array, WHOLE));
    encoded.set(array, { digest: `${crc32(bytes)} ${hashBytes(bytes, 0, bytes.length)}`, data });
  }
  return encoded.get(array)!;
}

/** Undefined if a record could not be shuffled either, such as a function. */
function dataOf(array: readonly unknown[]): string | undefined {
  const [encoder, writer] = [new RecordEncoder(), new ByteWriter()];
  try {
    for (const record of array) encoder.write(writer, record, array);
    return JSON.stringify([encoder.shapes, writer.bytes.toString("base64", 0, writer.position)]);
  } catch {
    return undefined;
  }
}
