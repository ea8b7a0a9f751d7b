/**
 * Describes a group as a record: its key for error messages and the web pages, and its whole
 * content for the folder of skipped records, `_bad/`.
 */

import type { ErasedDefinition } from "../../../api/job.ts";
import { jsonText } from "../../../api/json/json-text.ts";
import type { RecordOrigin } from "../../../api/results/failure.ts";
import { ByteReader } from "../../../base/bytes/bytes.ts";
import { RECORD_EXCERPT_CHARS_MAX } from "../../../base/limits.ts";
import { cut } from "../../../base/wording/cut.ts";
import { show } from "../../../base/wording/show.ts";
import { contentOf } from "../../../files/read/record-content.ts";
import type { GroupedSource } from "../../shuffle/groups/group.ts";
import type { LargeGroup } from "../../shuffle/groups/largest-groups.ts";
import type { RecordSource } from "../../shuffle/record-source.ts";
import type { KeyCount } from "../task-spec.ts";

/** A source with a current key. */
export type HasKey = Pick<RecordSource, "keyBytes" | "keyStart" | "keyEnd">;

/** The origin of a group. It never throws, because it is called while an error is handled. */
export function originOfGroup(job: ErasedDefinition, at: HasKey, ordinal: number): RecordOrigin {
  let excerpt = "";
  try {
    excerpt = `key ${show(keyOf(job, at), RECORD_EXCERPT_CHARS_MAX)}`;
  } catch {
    // The error is reported without the key.
  }
  return { ordinal, file: "", offset: 0, excerpt };
}

/**
 * The group as JSON: its key with its values, or, if only a part of the key decides the group, each
 * record as `[key, value]`. Undefined if it takes more than `bytesMax`. It reads the values of the
 * group.
 */
export function contentOfGroup(
  job: ErasedDefinition,
  group: GroupedSource,
  bytesMax: number,
): Uint8Array | undefined {
  const hasOwnKeys = job.key.skipGroup !== undefined;
  const reader = new ByteReader();
  const items: string[] = [];
  for (let chars = 0; group.next();) {
    const { recordKeyBytes: keyBytes, recordKeyStart: keyStart, recordKeyEnd: keyEnd } = group;
    const { valueBytes, valueStart, valueEnd } = group;
    // Checked before decoding, because decoding may be what crashed an earlier attempt.
    if (chars + keyEnd - keyStart + valueEnd - valueStart > bytesMax) return undefined;
    reader.reset(valueBytes, valueStart, valueEnd);
    const value = jsonText(job.value.readLast(reader));
    const item = hasOwnKeys
      ? `[${jsonText(keyOf(job, { keyBytes, keyStart, keyEnd }))},${value}]`
      : value;
    chars += item.length;
    items.push(item);
  }
  const text = hasOwnKeys
    ? `{"records":[${items.join()}]}`
    : `{"key":${jsonText(keyOf(job, group))},"values":[${items.join()}]}`;
  const json = Buffer.from(text);
  return contentOf(json, 0, json.length, bytesMax);
}

/**
 * The groups with their keys as text. A key is undefined if it is too long or cannot be decoded.
 */
export function largestKeys(job: ErasedDefinition, groups: readonly LargeGroup[]): KeyCount[] {
  return groups.map(({ key, records }) => ({ key: key && keyText(job, key), records }));
}

function keyText(job: ErasedDefinition, keyBytes: Buffer): string | undefined {
  try {
    const key = keyOf(job, { keyBytes, keyStart: 0, keyEnd: keyBytes.length });
    if (typeof key !== "string") return show(key, RECORD_EXCERPT_CHARS_MAX);
    return cut(key, RECORD_EXCERPT_CHARS_MAX);
  } catch {
    return undefined;
  }
}

function keyOf(job: ErasedDefinition, { keyBytes, keyStart, keyEnd }: HasKey): unknown {
  return job.key.readLast(new ByteReader(keyBytes, keyStart, keyEnd));
}
