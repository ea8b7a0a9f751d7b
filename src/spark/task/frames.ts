/**
 * The protocol on the socket between a PySpark worker and its task runner (a Node process). Each
 * frame is
 *
 *     [i32 tag] [u32 length] [body]          big-endian
 *
 * A *piece* is a chunk of shuffle data (`pieces.ts`). For one task, Python sends JOB and STEP if
 * the runner does not have them, then TASK, the pieces for a reduce task, and END. Because of END,
 * a broken socket is never mistaken for the end of the input. The runner answers with the pieces of
 * a map task, and then REPORT or LOST. The tag of a piece is its partition. `sheaf_spark/tasks.py`
 * is the other end.
 */

import { once } from "node:events";
import type { Writable } from "node:stream";

export const TAG = { job: -1, step: -2, task: -3, end: -4, report: -5, lost: -6 } as const;

const HEAD_BYTES = 8;

export interface Frame {
  readonly tag: number;
  readonly body: Buffer;
}

/** Yields the frames of a stream. An incomplete last frame is dropped. */
export async function* readFrames(stream: AsyncIterable<Buffer>): AsyncGenerator<Frame> {
  let chunks: Buffer[] = [];
  let heldBytes = 0;
  let neededBytes = HEAD_BYTES;
  for await (const chunk of stream) {
    chunks.push(chunk);
    heldBytes += chunk.length;
    if (heldBytes < neededBytes) continue;
    let bytes = chunks.length === 1 ? chunk : Buffer.concat(chunks);
    for (;;) {
      neededBytes = HEAD_BYTES + (bytes.length < HEAD_BYTES ? 0 : bytes.readUInt32BE(4));
      if (bytes.length < neededBytes) break;
      yield { tag: bytes.readInt32BE(0), body: bytes.subarray(HEAD_BYTES, neededBytes) };
      bytes = bytes.subarray(neededBytes);
    }
    chunks = bytes.length === 0 ? [] : [bytes];
    heldBytes = bytes.length;
  }
}

/** Resolves when the stream has room for the next frame. */
export async function writeFrame(stream: Writable, { tag, body }: Frame): Promise<void> {
  const head = Buffer.allocUnsafe(HEAD_BYTES);
  head.writeInt32BE(tag, 0);
  head.writeUInt32BE(body.length, 4);
  stream.cork();
  stream.write(head);
  stream.write(body);
  stream.uncork();
  if (stream.writableNeedDrain) await once(stream, "drain");
}
