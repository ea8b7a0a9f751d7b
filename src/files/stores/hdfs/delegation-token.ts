/**
 * Finds the delegation token for a cluster with Kerberos. Sheaf cannot use a Kerberos ticket,
 * because that needs native code. The token comes from `SHEAF_HDFS_TOKEN`, or from the file of
 * `HADOOP_TOKEN_FILE_LOCATION`, which `hdfs fetchdt` writes and YARN gives to each container.
 *
 *     file:  "HDTS", version 0, count, then for each token: alias, token
 *     token: identifier, password, kind, service; each with its length before it
 *
 * WebHDFS takes the bytes of a token in base64. Version 1 of the file has the same fields as
 * protocol buffers.
 */

import { readFileSync } from "node:fs";
import { messageOf, SheafError } from "../../../base/error.ts";
import type { Variables } from "./hadoop-site.ts";
import { hostOf } from "./hdfs-url.ts";

const MAGIC = "HDTS";
const KINDS = /^(?:HDFS_DELEGATION_TOKEN|S?WEBHDFS delegation)$/;

/** The four fields of a token: identifier, password, kind and service. */
type Token = readonly Buffer[];

/**
 * Returns the token, encoded for WebHDFS; undefined if there is none. `names` are the hosts and the
 * name service of the cluster.
 *
 * @throws SheafError `STORE_DENIED` for a file that cannot be read.
 */
export function delegationToken(names: readonly string[], env: Variables): string | undefined {
  const { SHEAF_HDFS_TOKEN: given, HADOOP_TOKEN_FILE_LOCATION: paths } = env;
  if (given) return given.trim();
  const tokens = (paths ? paths.split(",") : [])
    .flatMap((path) => tokensIn(path.trim()))
    .filter(([, , kind]) => KINDS.test(String(kind)));
  // A service is `ha-hdfs:NAME` or `HOST:PORT`. Its host is often an IP address, which matches no
  // name, so if there is only one token, that token is used.
  const isNamed = ([, , , service]: Token) =>
    names.includes(hostOf(String(service).replace(/^ha-\w+:/, "")));
  const token = tokens.find(isNamed) ?? (tokens.length === 1 ? tokens[0] : undefined);
  if (token === undefined) return undefined;
  return Buffer.concat(token.flatMap((field) => [lengthOf(field), field])).toString("base64url");
}

function tokensIn(path: string): Token[] {
  try {
    const bytes = readFileSync(path);
    const version = bytes[MAGIC.length];
    if (bytes.toString("latin1", 0, MAGIC.length) !== MAGIC || (version !== 0 && version !== 1)) {
      throw new Error("it is not a token file");
    }
    const reader = new Reader(bytes.subarray(MAGIC.length + 1));
    return version === 0 ? writableTokens(reader) : protobufTokens(reader);
  } catch (error) {
    throw new SheafError(
      "STORE_DENIED",
      `Cannot read the tokens in ${path} (HADOOP_TOKEN_FILE_LOCATION): ` +
        `${messageOf(error).replace(/, .*/, "")}. Write the file with "hdfs fetchdt ${path}".`,
      { data: { path } },
    );
  }
}

function writableTokens(reader: Reader): Token[] {
  const field = () => reader.take(reader.writableNumber());
  const tokens: Token[] = [];
  for (let left = reader.writableNumber(); left > 0; left--) {
    field();
    tokens.push([field(), field(), field(), field()]);
  }
  return tokens;
}

/** Each field 1 of the credentials holds an alias and a token. The token is its field 2. */
function protobufTokens(reader: Reader): Token[] {
  return fieldsOf(reader.take(reader.varint()), 1)
    .flatMap((entry) => fieldsOf(entry, 2))
    .map((token) => [1, 2, 3, 4].map((number) => fieldsOf(token, number)[0] ?? Buffer.alloc(0)));
}

/** Returns the values of a field. All fields of the message must be length-delimited. */
function fieldsOf(message: Buffer, number: number): Buffer[] {
  const values: Buffer[] = [];
  for (const reader = new Reader(message); !reader.isAtEnd;) {
    const tag = reader.varint();
    const value = reader.take(reader.varint());
    if (tag >> 3 === number) values.push(value);
  }
  return values;
}

/**
 * Encodes a length as Hadoop's `WritableUtils` does: in one byte, or as a byte that gives the size
 * and then the bytes of the length.
 */
function lengthOf({ length }: Buffer): Buffer {
  if (length < 128) return Buffer.of(length);
  const count = Math.ceil(length.toString(16).length / 2);
  const bytes = Buffer.alloc(1 + count);
  bytes.writeInt8(-112 - count);
  bytes.writeUIntBE(length, 1, count);
  return bytes;
}

class Reader {
  #rest: Buffer;

  constructor(bytes: Buffer) {
    this.#rest = bytes;
  }

  get isAtEnd(): boolean {
    return this.#rest.length === 0;
  }

  take(count: number): Buffer {
    if (!(count >= 0 && count <= this.#rest.length)) throw new Error("it ends too early");
    const taken = this.#rest.subarray(0, count);
    this.#rest = this.#rest.subarray(count);
    return taken;
  }

  /** Reads a number in the encoding of `lengthOf`. */
  writableNumber(): number {
    const first = this.take(1).readInt8();
    if (first >= -112) return first;
    return this.take(-112 - first).reduce((sum, byte) => sum * 256 + byte, 0);
  }

  varint(): number {
    let sum = 0;
    for (let weight = 1; ; weight *= 128) {
      const byte = this.take(1)[0]!;
      sum += (byte & 127) * weight;
      if (byte < 128) return sum;
    }
  }
}
