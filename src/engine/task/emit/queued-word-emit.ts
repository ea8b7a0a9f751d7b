/**
 * Emits the words of `distinctWords` without encoding them, because their bytes are still in
 * memory. Many words are emitted with the same value, such as a file name, which is encoded once.
 */

import type { ErasedDefinition } from "../../../api/job.ts";
import { ByteWriter } from "../../../base/bytes/bytes.ts";
import {
  QUEUED_VALUE,
  QUEUED_VALUE_BYTES_MAX,
  wordQueue,
} from "../../../kernels/distinct-finder.ts";
import { currentSlotMemory } from "../../../kernels/slot-memory.ts";
import type { MapOutputCollector } from "../../shuffle/collect/map-output-collector.ts";
import type { EmitGate } from "./emit-gate.ts";

/** Longer keys and values take the normal path, which checks them. */
const TEXT_CHARS_MAX = 1024;

/**
 * Makes a function that emits a record if its key is the next word from `distinctWords`, and both
 * key and value are short texts. Otherwise that function returns false. There is no such function
 * if the job's keys are not texts, or if its aggregate converts values with `start`.
 */
export function queuedWordEmit(
  job: ErasedDefinition,
  sink: Pick<MapOutputCollector, "collect">,
  gate: EmitGate,
): ((key: unknown, value: unknown) => boolean) | undefined {
  if (job.key.takesText !== true || job.start !== undefined) return undefined;
  const writer = new ByteWriter();
  // Another job may have encoded the value in another way.
  wordQueue.value = undefined;
  const encode = (value: string): boolean => {
    if (value.length > TEXT_CHARS_MAX) return false;
    writer.position = 0;
    job.value.writeLast(writer, value);
    if (writer.position > QUEUED_VALUE_BYTES_MAX) return false;
    const { bytes } = wordQueue;
    wordQueue.valueEnd = QUEUED_VALUE + writer.bytes.copy(bytes, QUEUED_VALUE, 0, writer.position);
    wordQueue.value = value;
    return true;
  };
  // The queue may hold the words of another attempt in this thread.
  const own = currentSlotMemory()?.scratch;
  return (key, value) => {
    const { word, bytes, start, end } = wordQueue;
    if (key !== word || bytes !== own || word === "" || word.length > TEXT_CHARS_MAX) return false;
    if (typeof value !== "string" || (value !== wordQueue.value && !encode(value))) return false;
    wordQueue.advance();
    try {
      sink.collect(bytes, start, end, bytes, QUEUED_VALUE, wordQueue.valueEnd);
    } catch (error) {
      gate.note(error);
      throw error;
    }
    return true;
  };
}
