/**
 * A record of a web archive, as `map` gets it. Its content is decompressed and decoded only when it
 * is asked for, because most jobs look at few of the records.
 */

import { SheafError } from "../../base/error.ts";
import { exactSizeInWords } from "../../base/wording/size.ts";
import type { Unzstd } from "../../files/unpack/zstd-wasm.ts";
import { decodedBody } from "./http-body.ts";
import { type Decoded, UndecodableBody } from "./http-codings.ts";
import { beginsResponse, type HttpMessage, parseHttp } from "./http-message.ts";
import { type MediaType, mediaTypeOf } from "./media-type.ts";
import type { HeaderFields, WarcHeader } from "./warc-header.ts";
import type { WarcRecord } from "./warc-record.ts";

/** What the records of a reader share. The reader loads the modules, as properties cannot wait. */
export interface Shared {
  /** How many cut contents the job has read, and the address of the first. */
  cutCount: number;
  cutUrl: string;
  /** Whether the job looks at `isTruncated`, so that it needs no warning. */
  knowsCuts: boolean;
  textOfPage?: typeof import("./page-text.ts").textOfPage;
  unzstd?: Unzstd;
}

const TEXT_TYPE = /^text\/|[/+](xml|json|javascript)$/;

export class ArchivedRecord implements WarcRecord {
  readonly #fields: HeaderFields;
  /** A copy, because the job may keep the record, and the buffer of the reader changes. */
  readonly #content: Buffer;
  readonly #bytesMax: number;
  readonly #shared: Shared;
  #http: HttpMessage | undefined;
  #decoded: Decoded | undefined;
  #text: string | undefined;

  /** `buffer` has the record, and `header` says where. */
  constructor(
    { fields, contentStart, contentBytes }: WarcHeader,
    buffer: Buffer,
    bytesMax: number,
    shared: Shared,
  ) {
    this.#fields = fields;
    this.#content = Buffer.from(buffer.subarray(contentStart, contentStart + contentBytes));
    this.#bytesMax = bytesMax;
    this.#shared = shared;
  }

  get type(): string {
    return this.#fields.get("warc-type") ?? "";
  }

  get url(): string {
    // Some versions of wget write the address in angle brackets.
    return (this.#fields.get("warc-target-uri") ?? "").replace(/^<(.*)>$/, "$1");
  }

  get date(): string {
    return this.#fields.get("warc-date") ?? "";
  }

  header(name: string): string | undefined {
    return this.#fields.get(name.toLowerCase());
  }

  get status(): number | undefined {
    return this.#message?.status;
  }

  httpHeader(name: string): string | undefined {
    return this.#message?.fields.get(name.toLowerCase());
  }

  get contentType(): string {
    return this.#mediaType.essence;
  }

  get bytes(): Buffer {
    if (this.#decoded === undefined) {
      this.#decoded = this.#decode();
      if (this.#isCut && this.#shared.cutCount++ === 0) this.#shared.cutUrl = this.url;
    }
    return this.#decoded.bytes;
  }

  get text(): string {
    this.#text ??= this.#shared.textOfPage!(this.bytes, this.#mediaType, this.#isCut);
    return this.#text;
  }

  get isTruncated(): boolean {
    this.#shared.knowsCuts = true;
    return this.#isCut;
  }

  get #isCut(): boolean {
    if (this.#isSaidToBeCut) return true;
    this.#decoded ??= this.#decode();
    return this.#decoded.isCut;
  }

  /** A record with a segment number has its other parts in records of the type `continuation`. */
  get #isSaidToBeCut(): boolean {
    return this.#fields.has("warc-truncated") || this.#fields.has("warc-segment-number");
  }

  get #mediaType(): MediaType {
    return mediaTypeOf((this.#message?.fields ?? this.#fields).get("content-type") ?? "");
  }

  /** The HTTP message that the record holds. Not every crawler gives a response the right type. */
  get #message(): HttpMessage | undefined {
    if (this.#http !== undefined) return this.#http;
    const isResponse = this.type === "response";
    const isHttp = /^application\/http\b/i.test(this.#fields.get("content-type") ?? "");
    if (isHttp || (isResponse && beginsResponse(this.#content))) {
      this.#http = parseHttp(this.#content, isResponse);
    }
    return this.#http;
  }

  #decode(): Decoded {
    const message = this.#message;
    if (message === undefined) return { bytes: this.#content, isCut: false };
    try {
      return decodedBody(message, {
        bytesMax: this.#bytesMax,
        isText: TEXT_TYPE.test(this.contentType),
        isCut: this.#isSaidToBeCut,
        unzstd: this.#shared.unzstd,
      });
    } catch (error) {
      if (error instanceof UndecodableBody) {
        throw new SheafError(
          "RECORD_INVALID",
          `Cannot decode the body of ${this.url}: ${error.message}. ` +
            "Skip such pages with --skip-bad-records.",
        );
      }
      throw new SheafError(
        "RECORD_TOO_LARGE",
        `Cannot decompress ${this.url}: it is longer than ${exactSizeInWords(this.#bytesMax)}. ` +
          "If that is expected, raise the limit with warc({ recordBytesMax }).",
        { cause: error },
      );
    }
  }
}
