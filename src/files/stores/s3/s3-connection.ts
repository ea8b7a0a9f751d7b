/**
 * Reads two settings that AWS's library for JavaScript does not support, although the libraries for
 * other languages do: the addressing style of buckets, and additional certificate authorities. Both
 * can be set in the profile in ~/.aws/config, or by a variable, which takes precedence.
 */

import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import * as tls from "node:tls";
import { messageOf, SheafError, systemCodeOf, usage } from "../../../base/error.ts";

/** Whether the bucket is part of the path or of the host name. "auto" decides by the endpoint. */
export type AddressingStyle = "auto" | "path" | "virtual";

export interface S3Connection {
  readonly addressingStyle: AddressingStyle;
  /** Undefined to trust only Node's own authorities. */
  readonly trust: tls.SecureContext | undefined;
}

/** Settings by their names: the environment variables, or the fields of a profile. */
type Settings = Readonly<Record<string, string | undefined>>;

/** The AWS library returns a profile's nested setting `addressing_style` under this key. */
const STYLE_SETTING = "s3.addressing_style";
const CERTIFICATE = /-----BEGIN ((?:TRUSTED |X509 )?CERTIFICATE)-----[^-]+-----END \1-----/g;

/** @throws SheafError `USAGE` for an invalid setting. */
export function s3Connection(env: Settings, profile: Settings): S3Connection {
  return { addressingStyle: addressingStyleOf(env, profile), trust: trustOf(env, profile) };
}

function addressingStyleOf(env: Settings, profile: Settings): AddressingStyle {
  const { SHEAF_S3_ADDRESSING_STYLE: own } = env;
  const style = own ?? profile[STYLE_SETTING] ?? "auto";
  if (style === "auto" || style === "path" || style === "virtual") return style;
  const name =
    own === undefined ? "addressing_style in ~/.aws/config" : "SHEAF_S3_ADDRESSING_STYLE";
  throw usage(`${name} is "${style}"; it must be auto, path or virtual.`);
}

function trustOf(env: Settings, profile: Settings): tls.SecureContext | undefined {
  const { AWS_CA_BUNDLE: own } = env;
  const path = own || profile.ca_bundle;
  if (!path) return undefined;
  const name = own ? "AWS_CA_BUNDLE" : "ca_bundle in ~/.aws/config";
  // All connections share one context, because loading the authorities takes 10 ms.
  // Node drops its own when it is given others.
  const ca = [...tls.getCACertificates("default"), ...certificatesIn(path, name)];
  return tls.createSecureContext({ ca });
}

/**
 * The certificates of a bundle. Throws for a damaged certificate, which Node would silently ignore.
 */
function certificatesIn(path: string, name: string): readonly string[] {
  const fail = (why: string): never => {
    throw new SheafError(
      "USAGE",
      `Cannot read the authorities in ${path} (${name}): ${why}. It must be a file with ` +
        'certificates in PEM ("-----BEGIN CERTIFICATE-----").',
      { data: { path } },
    );
  };
  let text = "";
  try {
    text = readFileSync(path, "latin1");
  } catch (error) {
    const code = systemCodeOf(error);
    fail(code === "ENOENT" ? "there is no such file" : messageOf(error).replace(/, .*/, ""));
  }
  const certificates = text.match(CERTIFICATE) ?? fail("it holds no certificate");
  for (const [index, certificate] of certificates.entries()) {
    try {
      new X509Certificate(certificate);
    } catch {
      fail(`certificate ${index + 1} of ${certificates.length} is damaged`);
    }
  }
  return certificates;
}
