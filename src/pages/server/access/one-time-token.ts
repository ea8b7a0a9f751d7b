/**
 * One-time tokens. The address that a command prints contains a token, and the first browser that
 * opens the address is signed in. A token is valid for one instance of a server, until it restarts.
 * Any process that has the key can make a token. So `sheaf run --ui` can make one for a server that
 * is already running: it needs only the name of the instance.
 */

import { randomBytes } from "node:crypto";
import { USED_TOKENS_MAX } from "../limits.ts";
import { isSignatureOf, signatureOf } from "./signature.ts";

/** The parameter of the address that holds the token. */
export const TOKEN_PARAMETER = "token";

/**
 * Who may use a token. All users of a machine can read the arguments with which a browser is
 * started, so a token in these arguments is valid only for the user who started the browser.
 */
export type Audience = "anyone" | "same-user";

const TOKEN = /^([\w-]{22})\.([\w-]{43})$/;
const AUDIENCES: readonly Audience[] = ["anyone", "same-user"];

function makeOneTimeToken(key: Buffer, server: string, audience: Audience): string {
  const id = randomBytes(16).toString("base64url");
  return `${id}.${signatureOf(key, "token", textOf(server, audience, id))}`;
}

/** Identifies a running server, so that another process can make a sign-in address for it. */
export interface ServerName {
  /** The address of the pages for browsers. It ends with a slash. */
  readonly base: string;
  /** The name of this instance of the server. It is different after each restart. */
  readonly name: string;
}

/** An address that signs in the first browser that opens it. `key` is the server's key. */
export function signInAddress(
  { base, name }: ServerName,
  key: Buffer,
  path: string,
  audience: Audience,
): string {
  return `${base}${path}?${TOKEN_PARAMETER}=${makeOneTimeToken(key, name, audience)}`;
}

/** The tokens of one instance of a server. */
export class OneTimeTokens {
  readonly #key: Buffer;
  readonly #server: string;
  readonly #used = new Set<string>();

  constructor(key: Buffer, server: string) {
    this.#key = key;
    this.#server = server;
  }

  /** Marks the token as used, and returns who may use it; undefined if it is invalid. */
  take(token: string): Audience | undefined {
    const [, id, signature] = TOKEN.exec(token) ?? [];
    if (id === undefined || signature === undefined || this.#used.has(id)) return undefined;
    const audience = AUDIENCES.find((it) =>
      isSignatureOf(signature, this.#key, "token", textOf(this.#server, it, id)),
    );
    // Used tokens are never forgotten, because they would become valid again. So when the set is
    // full, all further tokens are refused.
    if (audience === undefined || this.#used.size >= USED_TOKENS_MAX) return undefined;
    this.#used.add(id);
    return audience;
  }
}

function textOf(server: string, audience: Audience, id: string): string {
  return `${server}\n${audience}\n${id}`;
}
