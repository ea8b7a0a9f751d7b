/**
 * The client token. Anyone who has it may submit jobs. It is read from a file or from the
 * environment, never from a flag, because any user of the machine can read the flags of a process.
 * It is compared in constant time, and no message or log line shows it.
 */

import { createHash, randomBytes, timingSafeEqual } from "node:crypto";
import { readFileSync } from "node:fs";
import { messageOf, usage } from "../../../base/error.ts";

/** The environment variable that holds the token if no file is given. */
export const TOKEN_VARIABLE = "SHEAF_TOKEN";

const TOKEN_CHARS_MIN = 16;
const TOKEN_CHARS_MAX = 4096;
const RANDOM_BYTES = 32;
// The characters that HTTP allows in a credential.
const TOKEN = /^[A-Za-z0-9._~+/=-]+$/;
const BEARER = /^Bearer +(.+)$/i;

/** A token. Only `header` reveals its text. */
export class Token {
  readonly #text: string;
  readonly #digest: Buffer;

  /**
   * Throws `USAGE` if the text cannot be a token. The message contains its origin, not the text.
   */
  constructor(text: string, origin: string) {
    if (text.length < TOKEN_CHARS_MIN || text.length > TOKEN_CHARS_MAX || !TOKEN.test(text)) {
      throw usage(
        `The token in ${origin} is not valid: a token is ${TOKEN_CHARS_MIN} to ${TOKEN_CHARS_MAX} ` +
          `letters, digits and "._~+/=-" on one line. To make one: sheaf certs DIR`,
      );
    }
    this.#text = text;
    this.#digest = digestOf(text);
  }

  /** The value of the `authorization` header. */
  get header(): string {
    return `Bearer ${this.#text}`;
  }

  /** Whether the header contains this token. The comparison takes constant time. */
  isIn(header: string | undefined): boolean {
    const text = BEARER.exec(header ?? "")?.[1];
    // `timingSafeEqual` needs equal lengths, which digests have.
    return timingSafeEqual(this.#digest, digestOf(text ?? "")) && text !== undefined;
  }

  toJSON(): string {
    return "[token]";
  }
}

function digestOf(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}

/** A new token of 256 random bits, as text. */
export function randomTokenText(): string {
  return randomBytes(RANDOM_BYTES).toString("base64url");
}

/**
 * Reads the token from the file, or from the environment if no file is given; undefined if there is
 * neither.
 */
export function readToken(
  file: string | undefined,
  env: Readonly<Record<string, string | undefined>>,
): Token | undefined {
  if (file === undefined) {
    const text = env[TOKEN_VARIABLE];
    return text === undefined ? undefined : new Token(text.trim(), `$${TOKEN_VARIABLE}`);
  }
  let text: string;
  try {
    text = readFileSync(file, "utf8");
  } catch (error) {
    throw usage(`Cannot read the token in ${file}: ${messageOf(error)}.`, error);
  }
  return new Token(text.trim(), file);
}
