/**
 * A record of a web archive, as `map` gets it. Its content is decompressed and decoded only when it
 * is asked for, because most jobs look at few of the records.
 */

import { SheafError } from "../../../../base/error.ts";
import { exactSizeInWords } from "../../../../base/wording/size.ts";
import { decodedBody, type HttpMessage, parseHttp } from "./http-message.ts";
import type { HeaderFields, WarcHeader } from "./warc-header.ts";
import type { WarcRecord } from "./warc-record.ts";

/** See `page-text.ts`, which the reader loads. */
export type TextOfPage = typeof import("./page-text.ts").textOfPage;

export class ArchivedRecord implements WarcRecord {
  readonly #fields: HeaderFields;
  /** A copy, because the job may keep the record, and the buffer of the reader changes. */
  readonly #content: Buffer;
  readonly #bytesMax: number;
  readonly #textOfPage: TextOfPage;
  #http: HttpMessage | undefined;
  #bytes: Buffer | undefined;
  #text: string | undefined;

  /** `buffer` has the record, and `header` says where. */
  constructor(
    { fields, contentStart, contentBytes }: WarcHeader,
    buffer: Buffer,
    bytesMax: number,
    textOfPage: TextOfPage,
  ) {
    this.#fields = fields;
    this.#content = Buffer.from(buffer.subarray(contentStart, contentStart + contentBytes));
    this.#bytesMax = bytesMax;
    this.#textOfPage = textOfPage;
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
    return this.#declaredType.split(";", 1)[0]!.trim().toLowerCase();
  }

  get bytes(): Buffer {
    this.#bytes ??= this.#decode();
    return this.#bytes;
  }

  get text(): string {
    this.#text ??= this.#textOfPage(this.bytes, this.#declaredType);
    return this.#text;
  }

  get #declaredType(): string {
    const message = this.#message;
    return (
      (message === undefined ? this.header("content-type") : message.fields.get("content-type")) ??
      ""
    );
  }

  /** The HTTP message that the record holds. */
  get #message(): HttpMessage | undefined {
    if (!/^application\/http\b/i.test(this.header("content-type") ?? "")) return undefined;
    this.#http ??= parseHttp(this.#content);
    return this.#http;
  }

  #decode(): Buffer {
    const message = this.#message;
    if (message === undefined) return this.#content;
    try {
      return decodedBody(message, this.#bytesMax);
    } catch (error) {
      throw new SheafError(
        "RECORD_TOO_LARGE",
        `Cannot decompress ${this.url}: it is longer than ${exactSizeInWords(this.#bytesMax)}. ` +
          "If it is meant to be, raise the limit with warc({ recordBytesMax }).",
        { cause: error },
      );
    }
  }
}
