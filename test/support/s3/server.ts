/**
 * An S3 server in the process of a test. It supports only the requests that Sheaf makes, and checks
 * signatures, conditions and uploads as strictly as the real S3. No server on npm supports all of
 * these. With `SHEAF_TEST_S3`, the same tests run on real servers (see `bucket.ts`).
 */

import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { listObjects, listUploads } from "./lists.ts";
import { type Archive, Bucket, type Condition, S3Refusal } from "./objects.ts";
import { type Account, checkSignature } from "./signature.ts";
import type { UploadEnd } from "./slow-ends.ts";
import { errorXml, tag, xmlDocument } from "./xml.ts";

/** A request, for checks in tests. */
export interface SeenRequest {
  readonly method: string;
  readonly key: string;
  readonly query: URLSearchParams;
  readonly range: string | undefined;
}

interface Asked {
  readonly request: IncomingMessage;
  readonly body: Buffer;
  readonly key: string;
  readonly query: URLSearchParams;
  readonly bucket: Bucket;
}

interface Answer {
  readonly status?: number;
  readonly headers?: Record<string, string | number>;
  readonly body?: Buffer | string;
  /** Instead of a body: pieces that are sent over time. */
  readonly parts?: AsyncGenerator<string>;
}

const KEYS_PER_PAGE = 1000;

export class S3Server {
  readonly account: Account = { accessKeyId: "AKTEST", secretAccessKey: "test/secret+key" };
  readonly region = "eu-test-1";
  readonly buckets = new Map<string, Bucket>();
  readonly seen: SeenRequest[] = [];
  /** The number of entries on a page of a list. Tests make it small. */
  keysPerPage = KEYS_PER_PAGE;
  /** Old servers answer 501 to a write with a condition. */
  knowsConditions = true;
  /** Whether ETags in lists are the same as in HEAD responses. */
  listsQuotes = true;
  /**
   * Whether lists include the restored copies of archived objects, if the request asks for them.
   */
  listsCopies = true;
  /**
   * If set, requests must have the host name `BUCKET.NAME`. Those with the bucket in the path are
   * refused with this code.
   */
  hostNames: { readonly name: string; readonly refusal: string } | undefined;
  /** How the server completes an upload, if not at once. */
  endsUpload: UploadEnd | undefined;
  readonly #server = createServer((request, response) => {
    void this.#serve(request, response);
  });

  async start(): Promise<void> {
    this.#server.listen(0, "127.0.0.1");
    await once(this.#server, "listening");
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  bucket(name: string): Bucket {
    const bucket = this.buckets.get(name) ?? new Bucket();
    this.buckets.set(name, bucket);
    return bucket;
  }

  async stop(): Promise<void> {
    this.#server.closeAllConnections();
    this.#server.close();
    await once(this.#server, "close");
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const chunks: Buffer[] = [];
    try {
      for await (const chunk of request) chunks.push(chunk as Buffer);
    } catch {
      return; // The client broke off.
    }
    let answer: Answer;
    try {
      answer = this.#answer(request, Buffer.concat(chunks));
    } catch (error) {
      if (!(error instanceof S3Refusal)) throw error;
      const headers = { "content-type": "application/xml" };
      const body = request.method === "HEAD" ? "" : errorXml(error);
      answer = { status: error.status, headers, body };
    }
    const { status = 200, headers = {}, body = "", parts } = answer;
    if (parts !== undefined) {
      await sendParts(response, parts);
      return;
    }
    response.writeHead(status, { "content-length": Buffer.byteLength(body), ...headers });
    response.end(request.method === "HEAD" ? undefined : body);
  }

  #answer(request: IncomingMessage, body: Buffer): Answer {
    const verdict = checkSignature(request, body, this.account, this.region);
    if (!verdict.ok) {
      const isRegion = verdict.code === "AuthorizationHeaderMalformed";
      throw new S3Refusal(verdict.status, verdict.code, isRegion ? { Region: this.region } : {});
    }
    const [path = "", query = ""] = request.url!.split("?");
    const [, name = "", ...rest] = this.#withBucket(request, path).split("/");
    const key = decodeURIComponent(rest.join("/"));
    const bucket = this.buckets.get(name);
    const asked = { request, body, key, query: new URLSearchParams(query), bucket: bucket! };
    const { method = "" } = request;
    this.seen.push({ method, key, query: asked.query, range: request.headers.range });
    if (bucket === undefined) throw new S3Refusal(404, "NoSuchBucket");
    return key === "" ? this.#onBucket(asked) : this.#onObject(asked);
  }

  /** The path including the bucket, which may be in the host name. */
  #withBucket({ headers }: IncomingMessage, path: string): string {
    if (this.hostNames === undefined) return path;
    const { name, refusal } = this.hostNames;
    const host = headers.host!.replace(/:\d+$/, "");
    if (!host.endsWith(`.${name}`)) throw new S3Refusal(403, refusal);
    return `/${host.slice(0, -name.length - 1)}${path}`;
  }

  #onBucket({ request, query, bucket }: Asked): Answer {
    if (request.method !== "GET") throw new S3Refusal(501, "NotImplemented");
    if (query.has("uploads")) return xml(listUploads(bucket, query, this.keysPerPage));
    if (query.get("list-type") === "2")
      return xml(
        listObjects(bucket, query, {
          perPage: this.keysPerPage,
          withQuotes: this.listsQuotes,
          withCopies: this.listsCopies && "x-amz-optional-object-attributes" in request.headers,
        }),
      );
    throw new S3Refusal(501, "NotImplemented");
  }

  #onObject(asked: Asked): Answer {
    const { request, query, bucket, key, body } = asked;
    const uploadId = query.get("uploadId");
    switch (request.method) {
      case "HEAD":
      case "GET":
        return getObject(asked);
      case "PUT": {
        if ("x-amz-copy-source" in request.headers) return copyObject(asked);
        if (uploadId !== null) {
          const etag = bucket.addPiece(key, uploadId, Number(query.get("partNumber")), body);
          return { headers: { etag } };
        }
        const condition = conditionOf(request);
        if (!this.knowsConditions && (condition.ifMatch ?? condition.ifNoneMatch) !== undefined) {
          throw new S3Refusal(501, "NotImplemented");
        }
        return { headers: { etag: bucket.put(key, body, condition).etag } };
      }
      case "DELETE":
        if (uploadId !== null) bucket.abort(key, uploadId);
        else bucket.objects.delete(key);
        return { status: 204 };
      case "POST": {
        if (query.has("uploads")) {
          const id = tag("UploadId", bucket.begin(key).id);
          return xml(xmlDocument("InitiateMultipartUploadResult", id));
        }
        const complete = () => bucket.complete(key, uploadId!, partsOf(body.toString())).etag;
        if (this.endsUpload !== undefined) {
          const parts = this.endsUpload({ key, uploadId: uploadId!, complete });
          return { parts };
        }
        return xml(xmlDocument("CompleteMultipartUploadResult", tag("ETag", complete())));
      }
    }
    throw new S3Refusal(405, "MethodNotAllowed");
  }
}

/** An error sets the status if nothing was sent yet; otherwise it is sent in the body. */
async function sendParts(response: ServerResponse, parts: AsyncGenerator<string>): Promise<void> {
  response.setHeader("content-type", "application/xml");
  try {
    for await (const part of parts) {
      if (response.destroyed) return;
      response.write(part);
    }
  } catch (error) {
    if (!(error instanceof S3Refusal)) throw error;
    if (!response.headersSent) response.statusCode = error.status;
    response.write(errorXml(error));
  }
  response.end();
}

/** Copies within one bucket: a whole object, or a range as a piece of an upload. */
function copyObject({ request, bucket, key, query }: Asked): Answer {
  const { headers } = request;
  const source = decodeURIComponent(
    String(headers["x-amz-copy-source"]).replace(/^\/?[^/]+\//, ""),
  );
  const { body } = bucket.get(source);
  const uploadId = query.get("uploadId");
  if (uploadId === null)
    return xml(
      xmlDocument(
        "CopyObjectResult",
        tag("ETag", bucket.put(key, body, conditionOf(request)).etag),
      ),
    );
  const [first, last] = String(headers["x-amz-copy-source-range"]).match(/\d+/g)!.map(Number);
  const etag = bucket.addPiece(
    key,
    uploadId,
    Number(query.get("partNumber")),
    body.subarray(first, last! + 1),
  );
  return xml(xmlDocument("CopyPartResult", tag("ETag", etag)));
}

function getObject({ request, bucket, key }: Asked): Answer {
  const object = bucket.get(key);
  const { body, etag, modifiedMs, archive } = object;
  const { ifMatch } = conditionOf(request);
  if (ifMatch !== undefined) bucket.requireMatch(object, ifMatch);
  if (request.method === "GET" && archive !== undefined && archive.copy !== "there") {
    throw new S3Refusal(403, "InvalidObjectState");
  }
  const headers = {
    etag,
    "last-modified": new Date(modifiedMs).toUTCString(),
    ...(archive && archiveHeaders(archive)),
  };
  const range = /^bytes=(\d+)-(\d+)$/.exec(request.headers.range ?? "");
  if (range === null) return { headers: { ...headers, "content-length": body.length }, body };
  const start = Number(range[1]);
  const end = Math.min(Number(range[2]) + 1, body.length);
  if (start >= body.length) throw new S3Refusal(416, "InvalidRange");
  return {
    status: 206,
    headers: { ...headers, "content-range": `bytes ${start}-${end - 1}/${body.length}` },
    body: body.subarray(start, end),
  };
}

function archiveHeaders({ storageClass, copy }: Archive): Record<string, string> {
  const isTiered = storageClass === "INTELLIGENT_TIERING";
  const expiry = 'ongoing-request="false", expiry-date="Fri, 21 Dec 2040 00:00:00 GMT"';
  return {
    "x-amz-storage-class": storageClass,
    ...(isTiered && copy !== "there" && { "x-amz-archive-status": "ARCHIVE_ACCESS" }),
    ...(copy && { "x-amz-restore": copy === "there" ? expiry : 'ongoing-request="true"' }),
  };
}

function partsOf(text: string): { number: number; etag: string }[] {
  return [...text.matchAll(/<Part>(.*?)<\/Part>/gs)].map(([, part = ""]) => ({
    number: Number(/<PartNumber>(\d+)<\/PartNumber>/.exec(part)?.[1]),
    etag: (/<ETag>(.*?)<\/ETag>/.exec(part)?.[1] ?? "").replaceAll("&quot;", '"'),
  }));
}

function conditionOf({ headers }: IncomingMessage): Condition {
  return { ifMatch: headers["if-match"], ifNoneMatch: headers["if-none-match"] };
}

function xml(body: string): Answer {
  return { headers: { "content-type": "application/xml" }, body };
}
