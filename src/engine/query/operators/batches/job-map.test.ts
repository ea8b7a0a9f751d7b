/** A job's `map` cannot tell the rows of a batch from records. */

import { expect, test } from "vitest";
import { type Batch, type BatchReader, rowRange } from "../../../../api/batch.ts";
import type { ErasedDefinition } from "../../../../api/job.ts";
import { ByteView } from "../../../../base/bytes/byte-view.ts";
import { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { defineJob, identity, json, string, text, tuple } from "../../../../index.ts";
import type { AttemptContext } from "../../../task/attempt-context.ts";
import { withAll } from "../../../task/emit/emit-all.ts";
import { EmitGate } from "../../../task/emit/emit-gate.ts";
import { ProgressCells } from "../../../task/progress.ts";
import { jobBatches } from "./job-map.ts";

const TEXTS = ["", "a\u0000", "é\u0001", ..."abcdefghijklmnopqrstuvwxyz😀".repeat(2)].map(
  (_, index, all) => (index < 3 ? all[index]! : all.slice(3, index + 1).join("")),
);
const DAYS = TEXTS.map((_, row) => (row - 9) * 2048 * 86_400_000 + (row % 3 === 2 ? 7e7 : 0));
const bytes = Buffer.from(TEXTS.join(""));
const places = Int32Array.from(
  TEXTS.flatMap((it, row) => [TEXTS.slice(0, row).join(""), it].map((t) => Buffer.byteLength(t))),
);
const batch: Batch = {
  names: ["a", "day"],
  columns: [
    { kind: "text", bytes, places, at: (row) => TEXTS[row] },
    { kind: "date", values: Float64Array.from(DAYS), mayLack: false },
  ],
  rows: rowRange(0, TEXTS.length),
};

/** The encoded records, and whether the first came with a view. */
function emittedBy(job: ErasedDefinition, isBatched: boolean) {
  const [writer, position, context] = [new ByteWriter(), { offset: 0 }, {} as AttemptContext];
  let hasView: boolean | undefined;
  const emit = withAll((key, value) => {
    hasView ??= [key, value].flat().some((part) => part instanceof ByteView);
    job.key.writeLast(writer, key);
    job.value.writeLast(writer, value);
  });
  const reader = { showRow: (offset: number) => void Object.assign(position, { offset }) };
  if (isBatched) {
    const gate = Object.assign(new EmitGate("map"), { isOpen: true });
    const { mapRows } = jobBatches(job, text(), context, new ProgressCells())!;
    void mapRows(batch, 0, [reader as BatchReader, position], emit, gate);
  } else {
    for (const [offset, a] of TEXTS.entries())
      void job.map({ offset }, { a, day: new Date(DAYS[offset]!) }, emit, context);
  }
  return { bytes: writer.bytes.toString("latin1", 0, writer.position), hasView };
}

test.each([
  ["(_, { a }, emit) => emit(a, [a, 1])", true],
  ["({ offset }, row, emit) => { const it = row.a; emit('k', [it, offset]); }", true],
  ["(_, { a, day }, emit) => emit(a, [day.toISOString(), day < 0])", true],
  ["(_, { a, day: d }, emit) => emit(a, ['', [d.getUTCFullYear(), d.getUTCMonth()]])", true],
  ["(_, { a, day: d }, emit) => emit(a, ['', [d.getUTCDate(), d.getUTCHours()]])", true],
  ["(_, { a }, emit) => emit(a, ['', a])", false],
  ["(_, { a }, emit) => a && emit(a, ['', 1])", false],
  ["(_, { a }, emit) => emit(...['k', ['', 1]], [a, 1])", false],
  ["(_, { a }, emit) => { kept.at(-1)?.(); kept.push(() => emit(a, ['', 1])); }", false],
  ["(_, { a }, emit) => { emit(a, ['', 1]); { const emit = Boolean; emit(a); } }", false],
])("%s", (code, hasView) => {
  const [plain, batched] = [false, true].map((isBatched) => {
    const map = new Function("kept", `return ${code}`)([]);
    const intermediate = { key: string(), value: tuple(string(), json()) };
    const job = defineJob({ input: text(), intermediate, map, reduce: identity });
    return emittedBy(job.definition, isBatched);
  });
  expect(batched).toEqual({ bytes: plain!.bytes, hasView });
});
