/**
 * Reads a whole file from a web server, as fast as the caller takes it, and undoes its
 * `Content-Encoding`. If the connection breaks, it asks again and skips the bytes that it has.
 *
 * What always holds: the skipped bytes have the checksum of those that were returned, so two
 * versions of a file are never joined.
 */

import type { IncomingMessage } from "node:http";
import { pipeline, type Readable, type Transform } from "node:stream";
import zlib from "node:zlib";
import { SheafError } from "../../../base/error.ts";
import type { StallWatch } from "../../../base/stall-watch.ts";
import { unusable } from "./https-error.ts";
import { withTries } from "./https-request.ts";
import { encodingOf } from "./version.ts";

const DECODERS = new Map<string, () => Transform>([
  ["gzip", zlib.createGunzip],
  ["x-gzip", zlib.createGunzip],
  ["deflate", zlib.createInflate],
  ["br", zlib.createBrotliDecompress],
  ["zstd", zlib.createZstdDecompress],
]);

/** The answer that is being read, and the number and the checksum of its bytes so far. */
interface Body {
  readonly stream: Readable;
  readonly chunks: AsyncIterator<Buffer, undefined>;
  position: number;
  crc32: number;
}

/** Sends one request for the whole file. */
type Ask = (watch: StallWatch) => Promise<IncomingMessage>;

export class Download {
  /** The number of bytes that were returned. */
  position = 0;
  crc32 = 0;
  readonly #url: string;
  readonly #signal: AbortSignal | undefined;
  readonly #ask: Ask;
  #body: Body | undefined;

  constructor(url: string, ask: Ask, signal?: AbortSignal) {
    this.#url = url;
    this.#ask = ask;
    this.#signal = signal;
  }

  /** The next bytes; undefined at the end. @throws SheafError */
  async next(): Promise<Buffer | undefined> {
    return await withTries(this.#url, this.#signal, async (watch) => {
      watch.signal.addEventListener("abort", () => this.close(), { once: true });
      try {
        this.#body ??= await this.#open(watch);
        return await this.#take(this.#body, watch);
      } catch (thrown) {
        this.close();
        throw thrown;
      }
    });
  }

  close(): void {
    this.#body?.stream.destroy();
    this.#body = undefined;
  }

  async #open(watch: StallWatch): Promise<Body> {
    const answer = await this.#ask(watch);
    try {
      if (answer.statusCode !== 200) throw new Error("it sent only a part");
      const stream = this.#decoded(answer);
      return { stream, chunks: stream[Symbol.asyncIterator](), position: 0, crc32: 0 };
    } catch (thrown) {
      answer.destroy();
      throw thrown;
    }
  }

  #decoded(answer: IncomingMessage): Readable {
    const encoding = encodingOf(answer);
    if (encoding === undefined) return answer;
    const decoder = DECODERS.get(encoding);
    // The reader of the decoder gets the errors of both.
    if (decoder !== undefined) return pipeline(answer, decoder(), () => undefined);
    const why = `Sheaf cannot decode its Content-Encoding ${JSON.stringify(encoding.slice(0, 40))}`;
    throw unusable(this.#url, `${why}. Download it first`);
  }

  async #take(body: Body, watch: StallWatch): Promise<Buffer | undefined> {
    for (;;) {
      const { value: chunk } = await body.chunks.next();
      watch.progressed();
      if (chunk === undefined && body.position === this.position) return undefined;
      if (chunk === undefined) throw new Error("it ended too early");
      const known = chunk.subarray(0, this.position - body.position);
      if (known.length > 0) body.crc32 = zlib.crc32(known, body.crc32);
      body.position += known.length;
      if (known.length === chunk.length) continue;
      if (body.crc32 !== this.crc32) throw changedMeanwhile(this.#url);
      const fresh = chunk.subarray(known.length);
      this.crc32 = body.crc32 = zlib.crc32(fresh, body.crc32);
      this.position = body.position += fresh.length;
      return fresh;
    }
  }
}

function changedMeanwhile(url: string): SheafError {
  return new SheafError(
    "INPUT_CHANGED",
    `Cannot trust what was read from ${url}: the server returned different bytes for a ` +
      "repeated request. Run the job again when nothing changes its input.",
    { data: { file: url } },
  );
}
