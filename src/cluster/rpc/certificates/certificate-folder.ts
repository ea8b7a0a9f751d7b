/**
 * The folder that `sheaf certs` makes: an authority, a certificate for each role, and the client
 * token. What always holds: nothing is overwritten, and nobody but the owner can read a secret, not
 * even for a moment.
 */

import { X509Certificate } from "node:crypto";
import { closeSync, existsSync, lstatSync, openSync, readFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { messageOf, SheafError, usage } from "../../../base/error.ts";
import { fileAbove } from "../../../base/paths/file-above.ts";
import { makeFolders } from "../../../base/paths/make-folders.ts";
import { type NodeRole, ROLES } from "../security/role.ts";
import { readTlsIdentity, type TlsFiles, type TlsIdentity } from "../security/tls-identity.ts";
import { randomTokenText, readToken, type Token } from "../security/token.ts";
import {
  type Authority,
  authorityOf,
  makeAuthority,
  makeCertificate,
  makeWebCertificate,
  type Validity,
} from "./certificate.ts";
import type { HostName } from "./host-name.ts";

export const AUTHORITY_FILE = "ca.pem";
export const AUTHORITY_KEY_FILE = "ca-key.pem";
export const TOKEN_FILE = "client-token";
/**
 * The certificate with which `sheaf ui` serves the web pages to other machines. Users may replace
 * it by their own certificate.
 */
export const PAGES_FILE = "pages.pem";
export const PAGES_KEY_FILE = "pages-key.pem";
/** A token that only allows reading the metrics that the web server exports. */
export const METRICS_TOKEN_FILE = "metrics-token";

/** The options of `makeCertificateFolder`. */
export interface CertificateFolderOptions {
  readonly folder: string;
  /**
   * The host names in the certificates of masters and workers. Sheaf checks the role in a
   * certificate, not the host, but other tools may check the host.
   */
  readonly hosts: readonly HostName[];
  /** How long certificates are valid. The authority's own certificate lasts ten years or more. */
  readonly days: number;
  /** An earlier folder. Its authority signs the new certificates, and its token is kept. */
  readonly authorityFolder: string | undefined;
  readonly nowMs: number;
}

const DAY_MS = 24 * 3600 * 1000;
/** Certificates are valid from an hour ago, because clocks of other machines may be behind. */
const SKEW_MS = 3600 * 1000;
const AUTHORITY_DAYS_MIN = 3650;
const SECRET_MODE = 0o600;
const PUBLIC_MODE = 0o644;
const FOLDER_MODE = 0o700;

interface FileText {
  readonly name: string;
  readonly text: string;
  readonly mode: number;
}

/** The files of a role, and of the authority, in a folder. */
export function tlsFiles(folder: string, role: NodeRole): TlsFiles {
  return {
    authority: join(folder, AUTHORITY_FILE),
    certificate: join(folder, `${role}.pem`),
    key: join(folder, `${role}-key.pem`),
  };
}

/**
 * Reads the TLS files and the token for a node with this role. A client needs either a certificate
 * of its own or the token. `givenToken` is used instead of the token in the folder. A worker needs
 * no token.
 */
export function readCertificateFolder(
  folder: string,
  role: NodeRole,
  givenToken?: Token,
): { readonly tls: TlsIdentity; readonly token: Token | undefined } {
  const files = tlsFiles(folder, role);
  const tokenPath = join(folder, TOKEN_FILE);
  const token = givenToken ?? (existsSync(tokenPath) ? readToken(tokenPath, {}) : undefined);
  const hasCertificate = role !== "client" || token === undefined || existsSync(files.certificate);
  return { tls: readTlsIdentity(hasCertificate ? files : { authority: files.authority }), token };
}

/**
 * Makes the files and returns their names.
 *
 * @throws SheafError `OUTPUT_EXISTS` if one of them is there already, `USAGE` if the authority of
 *   another folder cannot be used, `OUTPUT_FAILED`.
 */
export function makeCertificateFolder(options: CertificateFolderOptions): string[] {
  const { folder, authorityFolder } = options;
  const obstacle = fileAbove(join(folder, AUTHORITY_FILE));
  if (obstacle !== undefined) {
    throw new SheafError(
      "OUTPUT_FAILED",
      `Cannot make certificates in ${folder}: ${obstacle} is a file. Name another folder.`,
    );
  }
  const files =
    authorityFolder === undefined ? newFiles(options) : renewedFiles(options, authorityFolder);
  for (const { name } of files) {
    const path = join(folder, name);
    // A broken symbolic link counts as an existing file.
    if (lstatSync(path, { throwIfNoEntry: false }) === undefined) continue;
    throw new SheafError(
      "OUTPUT_EXISTS",
      `Cannot make certificates in ${folder}: ${path} already exists, and machines that trust it ` +
        "would refuse new certificates. Name another folder.",
    );
  }
  try {
    makeFolders(folder, FOLDER_MODE);
    for (const file of files) write(folder, file);
  } catch (error) {
    throw new SheafError("OUTPUT_FAILED", `Cannot write to ${folder}: ${messageOf(error)}.`, {
      cause: error,
    });
  }
  return files.map(({ name }) => name);
}

function newFiles(options: CertificateFolderOptions): FileText[] {
  const { days, nowMs } = options;
  const made = makeAuthority(validity(nowMs, Math.max(AUTHORITY_DAYS_MIN, days)));
  const name = new X509Certificate(made.certificate).subject.replace(/^CN=/, "");
  return [
    { name: AUTHORITY_FILE, text: made.certificate, mode: PUBLIC_MODE },
    { name: AUTHORITY_KEY_FILE, text: made.key, mode: SECRET_MODE },
    ...roleFiles(authorityOf(name, made.key), options),
    { name: TOKEN_FILE, text: `${randomTokenText()}\n`, mode: SECRET_MODE },
    { name: METRICS_TOKEN_FILE, text: `${randomTokenText()}\n`, mode: SECRET_MODE },
  ];
}

/** Keeps the authority and the tokens, and makes new certificates. */
function renewedFiles(options: CertificateFolderOptions, from: string): FileText[] {
  const certificate = read(from, AUTHORITY_FILE);
  const keyText = read(from, AUTHORITY_KEY_FILE);
  const authority = usableAuthority(from, certificate, keyText, options);
  // Folders of earlier versions have no token for metrics.
  const metricsToken = existsSync(join(from, METRICS_TOKEN_FILE))
    ? read(from, METRICS_TOKEN_FILE)
    : `${randomTokenText()}\n`;
  return [
    { name: AUTHORITY_FILE, text: certificate, mode: PUBLIC_MODE },
    ...roleFiles(authority, options),
    { name: TOKEN_FILE, text: read(from, TOKEN_FILE), mode: SECRET_MODE },
    { name: METRICS_TOKEN_FILE, text: metricsToken, mode: SECRET_MODE },
  ];
}

function usableAuthority(
  folder: string,
  certificatePem: string,
  keyPem: string,
  { days, nowMs }: CertificateFolderOptions,
): Authority {
  const unusable = (why: string, cause?: unknown) =>
    usage(`Cannot use the authority in ${folder}: ${why}.`, cause);
  let authority: Authority;
  let certificate: X509Certificate;
  try {
    certificate = new X509Certificate(certificatePem);
    authority = authorityOf(certificate.subject.replace(/^CN=/, ""), keyPem);
  } catch (error) {
    throw unusable(messageOf(error), error);
  }
  if (!certificate.checkPrivateKey(authority.key)) {
    throw unusable(`${AUTHORITY_KEY_FILE} is not the key of ${AUTHORITY_FILE}`);
  }
  if (new Date(certificate.validTo).getTime() < nowMs + days * DAY_MS) {
    throw unusable(`it is valid until ${certificate.validTo} only; give fewer --days`);
  }
  return authority;
}

function roleFiles(authority: Authority, options: CertificateFolderOptions): FileText[] {
  const { hosts, days, nowMs } = options;
  const valid = validity(nowMs, days);
  const nodes = ROLES.map((role) => {
    const made = makeCertificate(authority, role, role === "client" ? [] : hosts, valid);
    return { name: role as string, made };
  });
  const pages = { name: "pages", made: makeWebCertificate(authority, hosts, valid) };
  return [...nodes, pages].flatMap(({ name, made }) => [
    { name: `${name}.pem`, text: made.certificate, mode: PUBLIC_MODE },
    { name: `${name}-key.pem`, text: made.key, mode: SECRET_MODE },
  ]);
}

function validity(nowMs: number, days: number): Validity {
  return { from: new Date(nowMs - SKEW_MS), to: new Date(nowMs + days * DAY_MS) };
}

function read(folder: string, name: string): string {
  try {
    return readFileSync(join(folder, name), "utf8");
  } catch (error) {
    throw usage(
      `Cannot use the authority in ${folder}: ${messageOf(error)}. It takes a folder as "sheaf certs" ` +
        `makes it, with ${AUTHORITY_KEY_FILE} in it.`,
      error,
    );
  }
}

/**
 * The file is created with its final mode. If the mode were set afterwards, other users could open
 * the file in between.
 */
function write(folder: string, { name, text, mode }: FileText): void {
  const file = openSync(join(folder, name), "wx", mode);
  try {
    writeSync(file, text);
  } finally {
    closeSync(file);
  }
}
