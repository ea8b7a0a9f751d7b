/** Reads where the masters are, and who their client is. */

import { resolve } from "node:path";
import { readCertificateFolder } from "../rpc/certificates/certificate-folder.ts";
import { type Address, parseAddress } from "../rpc/security/address.ts";
import { readToken } from "../rpc/security/token.ts";

/** The environment variable that replaces `--certs`. */
export const CERTS_VARIABLE = "SHEAF_CERTS";

/**
 * Reads "HOST:PORT,HOST:PORT". Ignores empty entries, such as after a last comma. Throws `USAGE`.
 */
export function readMasterList(what: string, words: string): Address[] {
  const named = words.split(",").flatMap((word) => word.trim() || []);
  return named.map((word) => parseAddress(what, word));
}

/** The certificate and the token of the client. */
export function readIdentity(
  flags: { readonly certs?: string; readonly tokenFile?: string },
  env: Readonly<Record<string, string | undefined>>,
  cwd: string,
) {
  const { tokenFile, certs = env[CERTS_VARIABLE] } = flags;
  const token = readToken(tokenFile === undefined ? undefined : resolve(cwd, tokenFile), env);
  if (certs === undefined || certs === "") return { tls: undefined, token };
  return readCertificateFolder(resolve(cwd, certs), "client", token);
}
