/** The record type of `warc()`. */

/** A record of a web archive. */
export interface WarcRecord {
  /**
   * `response` for what a server sent, `request`, `conversion` (the plain text of a page, in WET
   * files), `metadata` (WAT files), `warcinfo`, `resource`, `revisit`.
   */
  readonly type: string;
  /** The address of the page (`WARC-Target-URI`); empty for a record that has none. */
  readonly url: string;
  /** When it was fetched: `2024-05-18T01:58:10Z`. */
  readonly date: string;
  /** A field of the record's header, such as `WARC-IP-Address`, in any letter case. */
  header(name: string): string | undefined;
  /** The status of an HTTP response, such as 200; undefined for other records. */
  readonly status: number | undefined;
  /**
   * A field of the HTTP header, such as `Last-Modified`, in any letter case. The values of a
   * repeated field are joined with ", ". Of a field that has only one value, the first one counts.
   */
  httpHeader(name: string): string | undefined;
  /** The media type of the content, such as `text/html`: in lower case, without parameters. */
  readonly contentType: string;
  /**
   * The content, dechunked and decompressed. Throws
   * `RECORD_INVALID` if they are damaged.
   */
  readonly bytes: Uint8Array;
  /** The content as text, in the encoding that a browser would choose. */
  readonly text: string;
  /**
   * Whether the content is only the beginning of the page: the crawler says that it has cut it
   * (`WARC-Truncated`), or the body ends before its length, its last chunk or its compression does.
   */
  readonly isTruncated: boolean;
}
