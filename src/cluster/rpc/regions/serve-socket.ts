/** The server's side of a region socket (`socket-protocol.ts`). It answers one request at a time. */

import type { Socket } from "node:net";
import { SheafError } from "../../../base/error.ts";
import {
  type RegionChunk,
  type RegionRequest,
  regionRequestCodec,
  requestedBytes,
} from "../wire/region-calls.ts";
import { GREETING, LENGTH_BYTES, REQUEST_BYTES_MAX } from "./socket-protocol.ts";

/** Yields the bytes for a request. */
type Answer = (request: RegionRequest) => AsyncIterable<RegionChunk>;

/**
 * Serves the socket until it closes, or until no byte has moved for `idleMs`. Rejects only for a
 * bug.
 */
export async function serveSocket(socket: Socket, answer: Answer, idleMs: number): Promise<void> {
  socket.setTimeout(idleMs, () => socket.destroy());
  try {
    if (!GREETING.equals(await read(socket, GREETING.length))) return;
    await write(socket, GREETING);
    for (;;) {
      const length = (await read(socket, LENGTH_BYTES)).readUInt32LE();
      if (length === 0 || length > REQUEST_BYTES_MAX) return;
      const request = regionRequestCodec.decode(await read(socket, length));
      let bytesLeft = requestedBytes(request);
      for await (const { data } of answer(request)) {
        await write(socket, data);
        bytesLeft -= data.length;
      }
      if (bytesLeft > 0) return;
    }
  } catch (thrown) {
    if (!(thrown instanceof SheafError)) throw thrown;
  } finally {
    socket.destroy();
  }
}

/** Reads exactly this many bytes. */
async function read(socket: Socket, length: number): Promise<Buffer> {
  let wake = (): void => {};
  const onEvent = () => wake();
  // Only once, because Node calls a new listener at once if a part of the bytes has arrived.
  socket.on("readable", onEvent).on("close", onEvent);
  try {
    for (;;) {
      const bytes = socket.read(length) as Buffer | null;
      if (bytes?.length === length) return bytes;
      if (bytes !== null || !socket.readable) throw closed();
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    }
  } finally {
    socket.off("readable", onEvent).off("close", onEvent);
  }
}

/** Resolves when the bytes may be overwritten. */
function write(socket: Socket, bytes: Uint8Array): Promise<void> {
  return new Promise((resolve, reject) => {
    socket.write(bytes, (error) => (error ? reject(closed()) : resolve()));
  });
}

function closed(): SheafError {
  return new SheafError("CANCELLED", "The other worker has closed the connection.");
}
