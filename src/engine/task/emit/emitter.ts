/**
 * Makes the `emit(key, value)` of a job, which writes encoded records to the collector. Each
 * attempt chooses the variant for its job once, so that a call does only what the job needs.
 */

import type { AnyCodec } from "../../../api/codec/codec.ts";
import type { Emit } from "../../../api/functions.ts";
import type { ErasedDefinition } from "../../../api/job.ts";
import { FoundWords } from "../../../api/words/found-words.ts";
import { knownField } from "../../../api/words/known-field.ts";
import { lastWord } from "../../../api/words/known-text.ts";
import { ByteView } from "../../../base/bytes/byte-view.ts";
import { ByteWriter } from "../../../base/bytes/bytes.ts";
import { KEY_BYTES_MAX, VALUE_BYTES_MAX } from "../../../base/limits.ts";
import { foldsNumbers } from "../combine.ts";
import { emitEach, withAll } from "./emit-all.ts";
import type { EmitGate } from "./emit-gate.ts";
import { keyTooLarge, valueTooLarge } from "./emitted-size.ts";
import { queuedWordEmit } from "./queued-word-emit.ts";
import type { RecordSink } from "./record-sink.ts";
import { WordStreak } from "./word-streak.ts";

/** Makes a job's `emit`, which works only while `gate` is open. */
export type EmitFactory = (gate: EmitGate) => Emit<unknown, unknown>;

/**
 * Returns a factory for `emit` functions that write to `sink`. Only one of their gates is open at a
 * time, so they share a buffer.
 */
export function emitFactory(job: ErasedDefinition, sink: RecordSink): EmitFactory {
  const writer = new ByteWriter(1024);
  return foldsNumbers(job)
    ? (gate) => numberEmit(job, sink, gate, writer)
    : (gate) => recordEmit(job, sink, gate, writer);
}

/** Makes the `emit` for values that are folded as numbers. The values are not encoded here. */
function numberEmit(
  job: ErasedDefinition,
  sink: RecordSink,
  gate: EmitGate,
  writer: ByteWriter,
): Emit<unknown, unknown> {
  const codec = job.key;
  const takesViews = codec.takesViews === true;
  const takesText = codec.takesText === true;
  const check = numberCheck(job, writer);
  const takesWords = takesText && sink.collectKnown !== undefined;
  const collect = (key: unknown, amount: number): void => {
    let bytes: Buffer;
    let start = 0;
    let end: number;
    if (takesViews && key instanceof ByteView) {
      ({ bytes, start, end } = key);
    } else if (takesText && isLastWord(key)) {
      ({ bytes, start, end } = lastWord);
    } else {
      writer.position = 0;
      codec.writeLast(writer, key);
      ({ bytes, position: end } = writer);
    }
    if (end - start > KEY_BYTES_MAX) throw keyTooLarge(end - start);
    sink.collectNumber(bytes, start, end, amount);
  };
  const takesStreaks = takesWords && sink.takesAnyOrder === true && job.start === undefined;
  let streak = takesStreaks ? new WordStreak(sink, gate) : undefined;
  const emit = (key: unknown, value: unknown): void => {
    if (streak?.continueWith(key, value)) return;
    if (!gate.isOpen) throw gate.refusal();
    const amount = check(value);
    try {
      if (takesWords && isKnownField(key) && sink.collectField!(knownField, amount)) return;
    } catch (error) {
      gate.note(error);
      throw error;
    }
    if (streak?.isSlow) {
      streak.flush();
      streak = undefined;
    }
    if (streak?.beginWith(key, amount)) return;
    const isKnown = takesWords && isLastWord(key);
    if (isKnown && sink.collectKnown!(lastWord, amount)) return;
    try {
      const isText = takesWords && !isKnown && typeof key === "string";
      if (!isText || !sink.collectText!(key, amount)) collect(key, amount);
    } catch (error) {
      gate.note(error);
      throw error;
    }
  };
  if (!takesWords) return withAll(emit);
  return Object.assign(emit, {
    all(keys: Iterable<unknown>, value: unknown): void {
      if (!(keys instanceof FoundWords)) return emitEach(emit, keys, value);
      const first = keys.find();
      if (first === -1) return emitEach(emit, keys, value);
      const { finder, textEnd } = keys;
      keys.return();
      // A loop over no words would never call `emit`, so the checks below must not throw.
      if (finder.found[first]! >= textEnd) return;
      if (!gate.isOpen) throw gate.refusal();
      const amount = check(value);
      try {
        sink.collectFound!(finder, first, textEnd, amount);
      } catch (error) {
        gate.note(error);
        throw error;
      }
    },
  });
}

function isKnownField(key: unknown): boolean {
  const { texts, number } = knownField;
  // Unlike `===`, `Object.is` does not read a string that is compared with itself. That saves a
  // cache miss.
  return number !== -1 && key !== undefined && Object.is(key, texts[number]);
}

/** Whether the key is the last word from `words`. The job may have changed a view's bounds. */
function isLastWord(key: unknown): boolean {
  // If no word is known, the value of `lastWord` is undefined.
  if (key === undefined || key !== lastWord.value) return false;
  return !(key instanceof ByteView) || (key.start === lastWord.start && key.end === lastWord.end);
}

/** Makes a function that checks an emitted value, and returns the number to fold. */
function numberCheck(job: ErasedDefinition, writer: ByteWriter): (value: unknown) => number {
  const wholeNumbers = job.value.numeric === "int";
  const { start } = job;
  const check = (value: unknown): number => {
    if (wholeNumbers ? !Number.isSafeInteger(value) : !isNumber(value)) {
      // The codec throws its own error for the invalid value.
      writer.position = 0;
      job.value.writeLast(writer, value);
    }
    return value as number;
  };
  return start === undefined ? check : (value) => check(start(value));
}

/** Whether it is a number but not NaN, which only some codecs accept. */
function isNumber(value: unknown): boolean {
  return typeof value === "number" && !Number.isNaN(value);
}

/** The codec for emitted values. For an aggregate, it first turns each value into a state. */
function emittedCodec({
  value,
  start,
}: ErasedDefinition): Pick<AnyCodec, "writeLast" | "takesViews"> {
  if (start === undefined) return value;
  return { writeLast: (writer, emitted) => value.writeLast(writer, start(emitted)) };
}

/** The general variant: it encodes the key and the value one after the other. */
function recordEmit(
  job: ErasedDefinition,
  sink: RecordSink,
  gate: EmitGate,
  writer: ByteWriter,
): Emit<unknown, unknown> {
  const { key: keyCodec } = job;
  const valueCodec = emittedCodec(job);
  const keyViews = keyCodec.takesViews === true;
  const valueViews = valueCodec.takesViews === true;
  const emitQueuedWord = queuedWordEmit(job, sink, gate);
  return withAll((key, value) => {
    if (!gate.isOpen) throw gate.refusal();
    if (emitQueuedWord?.(key, value) === true) return;
    writer.position = 0;
    let keyBytes: Buffer | undefined;
    let keyStart = 0;
    let keyEnd: number;
    if (keyViews && key instanceof ByteView) {
      keyBytes = key.bytes;
      keyStart = key.start;
      keyEnd = key.end;
    } else {
      keyCodec.writeLast(writer, key);
      keyEnd = writer.position;
    }
    if (keyEnd - keyStart > KEY_BYTES_MAX) throw keyTooLarge(keyEnd - keyStart);
    let valueBytes: Buffer | undefined;
    let valueStart: number;
    let valueEnd: number;
    if (valueViews && value instanceof ByteView) {
      valueBytes = value.bytes;
      valueStart = value.start;
      valueEnd = value.end;
    } else {
      valueStart = writer.position;
      valueCodec.writeLast(writer, value);
      valueEnd = writer.position;
    }
    if (valueEnd - valueStart > VALUE_BYTES_MAX) throw valueTooLarge(valueEnd - valueStart);
    // Read only now, because the writer may have replaced its buffer when it grew.
    const own = writer.bytes;
    try {
      sink.collect(keyBytes ?? own, keyStart, keyEnd, valueBytes ?? own, valueStart, valueEnd);
    } catch (error) {
      gate.note(error);
      throw error;
    }
  });
}
