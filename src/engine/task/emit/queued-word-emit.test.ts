import * as fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import { string } from "../../../api/codec/string.ts";
import { defineJob } from "../../../api/job.ts";
import { distinctWords } from "../../../api/words/distinct-words.ts";
import { text } from "../../../formats/text/text.ts";
import {
  borrowSlotMemory,
  returnSlotMemory,
  type SlotMemory,
} from "../../../kernels/slot-memory.ts";
import { EmitGate } from "./emit-gate.ts";
import { emitFactory } from "./emitter.ts";
import type { RecordSink } from "./record-sink.ts";

const job = defineJob({
  input: text(),
  intermediate: { key: string(), value: string() },
  map() {},
  reduce() {},
});

const collected: string[] = [];
const sink: RecordSink = {
  collect(keyBytes, keyStart, keyEnd, valueBytes, valueStart, valueEnd) {
    const key = keyBytes.toString("utf8", keyStart, keyEnd);
    collected.push(`${key}=${valueBytes.toString("utf8", valueStart, valueEnd)}`);
  },
  collectNumber() {},
};

let memory: SlotMemory;
beforeAll(() => {
  memory = borrowSlotMemory(2 ** 24);
});
afterAll(() => returnSlotMemory(memory));

/** What a job may do with the words of a text before it emits them. */
const changes: readonly ((words: string[]) => string[])[] = [
  (words) => words,
  (words) => words.reverse(),
  (words) => words.sort(),
  (words) => words.filter((_, index) => index % 3 > 0),
  (words) => words.flatMap((word) => [word, word, ""]),
  (words) => words.map((word) => word.toUpperCase()),
  (words) => {
    distinctWords("b a");
    return words;
  },
];

test("the words of a text are emitted unchanged, whatever the job does between", async () => {
  const gate = new EmitGate("map");
  const emit = emitFactory(job.definition, sink)(gate);
  gate.isOpen = true;
  const someText = fc.string({ unit: fc.constantFrom("a", "b", "é", " "), maxLength: 60 });
  const step = fc.tuple(
    someText,
    fc.constantFrom(...changes),
    fc.array(someText, { minLength: 1 }),
  );
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 4 }), (steps) => {
      collected.length = 0;
      const expected: string[] = [];
      for (const [content, change, values] of steps) {
        for (const [index, word] of change(distinctWords(content)).entries()) {
          const value = values[(index >> 1) % values.length]!;
          emit(word, value);
          expected.push(`${word}=${value}`);
        }
      }
      expect(collected).toEqual(expected);
    }),
    { numRuns: 500, seed: 3 },
  );
});

test("a value that is not text is refused as usual", () => {
  const gate = new EmitGate("map");
  const emit = emitFactory(job.definition, sink)(gate);
  gate.isOpen = true;
  const [word] = distinctWords("a b");
  expect(() => emit(word, undefined)).toThrow("string() cannot carry undefined");
});
