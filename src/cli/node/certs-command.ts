/**
 * `sheaf certs`: makes a certificate authority, a certificate for each role and a token for
 * clients, and says which machine needs which file. Without them, a cluster listens only on
 * loopback.
 */

import { resolve } from "node:path";
import { usage } from "../../base/error.ts";
import { spellOneLine } from "../../base/wording/controls.ts";
import { makeCertificateFolder } from "../../cluster/rpc/certificates/certificate-folder.ts";
import { type HostName, parseHostName } from "../../cluster/rpc/certificates/host-name.ts";
import type { Dependencies } from "../dependencies.ts";
import { paint, themeFor } from "../display/theme.ts";
import { EXIT_DONE } from "../exit-code.ts";

/** The flags as commander returns them. */
export interface CertsFlags {
  readonly hosts?: string;
  readonly days?: string;
  readonly ca?: string;
}

export const CERTS_DAYS_DEFAULT = 365;
export const CERTS_HOSTS_DEFAULT = "localhost,127.0.0.1,::1";

const CERTS_USAGE = "sheaf certs DIR [options]";
/** A new authority is valid for this time, and no certificate may outlive its authority. */
const DAYS_MAX = 3650;
const HOSTS_MAX = 1000;

/** Runs the command and returns the exit code. Throws `USAGE`, `OUTPUT_EXISTS`, `OUTPUT_FAILED`. */
export async function certsCommand(
  folder: string | undefined,
  flags: CertsFlags,
  { cwd, stderr, env }: Pick<Dependencies, "cwd" | "stderr" | "env">,
): Promise<number> {
  if (folder === undefined || folder === "") {
    throw usage(`No folder was given. Usage: ${CERTS_USAGE}`);
  }
  const days = readDays(flags.days);
  makeCertificateFolder({
    folder: resolve(cwd, folder),
    hosts: readHosts(flags.hosts ?? CERTS_HOSTS_DEFAULT),
    days,
    authorityFolder: flags.ca === undefined ? undefined : resolve(cwd, flags.ca),
    nowMs: Date.now(),
  });
  const theme = themeFor(stderr, env);
  const strong = (text: string): string => paint(theme, "strong", text);
  const place = strong(spellOneLine(folder));
  stderr.write(
    `Made certificates in ${place}, valid for ${days} ${days === 1 ? "day" : "days"}.\n`,
  );
  stderr.write(`\n${flags.ca === undefined ? NEXT_NEW : NEXT_RENEWED}`);
  return EXIT_DONE;
}

const COPIES = `  to each master:  ca.pem, master.pem, master-key.pem, client-token
  to each worker:  ca.pem, worker.pem, worker-key.pem
  to each client:  ca.pem, and client-token or client.pem with client-key.pem
  to sheaf ui:     ca.pem, pages.pem, pages-key.pem, client-token, metrics-token
`;

const NEXT_NEW = `Next, copy them, and nothing else:
${COPIES}
Keep ca-key.pem off these machines: anyone who has it can make certificates for any role. You need
it to renew the certificates: sheaf certs NEW_DIR --ca DIR
`;

const NEXT_RENEWED = `The authority and the client token are the same as before. Next, copy the others:
${COPIES}
A node reads its certificate when it starts, so start the nodes again, one after the other.
`;

function readDays(words: string | undefined): number {
  if (words === undefined) return CERTS_DAYS_DEFAULT;
  const days = /^\d+$/.test(words) ? Number(words) : Number.NaN;
  if (days >= 1 && days <= DAYS_MAX) return days;
  throw usage(`--days takes an integer from 1 to ${DAYS_MAX}, not "${words}".`);
}

function readHosts(words: string): HostName[] {
  const hosts = words.split(",").map((word) => {
    const host = parseHostName(word.trim());
    if (host !== undefined) return host;
    throw usage(`--hosts takes comma-separated host names and IP addresses, not "${words}".`);
  });
  if (hosts.length <= HOSTS_MAX) return hosts;
  throw usage(`--hosts takes at most ${HOSTS_MAX} hosts, not ${hosts.length}.`);
}
