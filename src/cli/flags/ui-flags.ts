/** Reads the flags of `sheaf ui`: the address of the web server, and its credentials. */

import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { usage } from "../../base/error.ts";
import { CERTS_VARIABLE } from "../../cluster/client/client-settings.ts";
import {
  AUTHORITY_FILE,
  METRICS_TOKEN_FILE,
  PAGES_FILE,
  PAGES_KEY_FILE,
} from "../../cluster/rpc/certificates/certificate-folder.ts";
import {
  type Address,
  checkListen,
  isLoopback,
  parseAddress,
} from "../../cluster/rpc/security/address.ts";
import { readTlsIdentity, type TlsIdentity } from "../../cluster/rpc/security/tls-identity.ts";
import { readToken, type Token } from "../../cluster/rpc/security/token.ts";
import type { Dependencies } from "../dependencies.ts";
import type { ClusterFlags } from "./cluster-flags.ts";

/** The flags as commander returns them. */
export interface UiFlags extends ClusterFlags {
  readonly listen?: string;
  readonly advertise?: string;
  readonly metricsToken?: string;
  readonly history?: string;
  readonly allowCancel?: boolean;
  readonly open?: boolean;
  /** The server exits after this time without a visitor. Only `sheaf run --ui` sets this flag. */
  readonly background?: string;
}

/** This port is next to the default ports of masters and workers. */
export const UI_PORT_DEFAULT = 7079;
const HOST_DEFAULT = "127.0.0.1";

export interface UiOptions {
  readonly address: Address;
  /** Whether the user chose the port. If not, the server may take the next free one. */
  readonly isPortGiven: boolean;
  readonly tls: TlsIdentity | undefined;
  readonly advertised: URL | undefined;
  readonly metricsToken: Token | undefined;
}

/** Throws `USAGE`. */
export function readUiFlags(
  flags: UiFlags,
  { cwd, env }: Pick<Dependencies, "cwd" | "env">,
): UiOptions {
  const address =
    flags.listen === undefined
      ? { host: HOST_DEFAULT, port: UI_PORT_DEFAULT }
      : parseAddress("--listen", flags.listen);
  const words = flags.certs ?? env[CERTS_VARIABLE] ?? "";
  const certs = words === "" ? undefined : resolve(cwd, words);
  // On loopback the server uses no TLS: browsers trust it anyway, and do not know our certificates.
  const isPublic = !isLoopback(address.host);
  checkListen(address, { hasTls: !isPublic || certs !== undefined, hasToken: undefined });
  if (flags.allowCancel === true && flags.masters === undefined) {
    throw usage("--allow-cancel works only with --masters: Ctrl-C cancels a run on this machine.");
  }
  return {
    address,
    isPortGiven: flags.listen !== undefined,
    tls: isPublic && certs !== undefined ? readPagesIdentity(certs) : undefined,
    advertised: readAdvertised(flags.advertise),
    metricsToken: readMetricsToken(flags, certs, cwd),
  };
}

function readPagesIdentity(folder: string): TlsIdentity {
  return readTlsIdentity({
    authority: join(folder, AUTHORITY_FILE),
    certificate: join(folder, PAGES_FILE),
    key: join(folder, PAGES_KEY_FILE),
  });
}

function readAdvertised(words: string | undefined): URL | undefined {
  if (words === undefined) return undefined;
  const url = URL.canParse(words) ? new URL(words) : undefined;
  const isPlain = url !== undefined && url.search === "" && url.hash === "" && url.username === "";
  if (isPlain && (url.protocol === "https:" || url.protocol === "http:")) return url;
  throw usage(
    `--advertise takes the URL of the web UI, such as https://example.com/sheaf/, not "${words}".`,
  );
}

function readMetricsToken(
  { metricsToken }: UiFlags,
  certs: string | undefined,
  cwd: string,
): Token | undefined {
  if (metricsToken !== undefined) return readToken(resolve(cwd, metricsToken), {});
  const made = certs === undefined ? undefined : join(certs, METRICS_TOKEN_FILE);
  return made !== undefined && existsSync(made) ? readToken(made, {}) : undefined;
}
