/**
 * Makes X.509 certificates (RFC 5280): a certificate authority, and the certificates that it signs.
 * Keys are ECDSA on P-256 with SHA-256 signatures, which every TLS 1.3 implementation supports.
 *
 * The DER is written by our own code, because that takes two small files. The available libraries
 * bring twenty packages with them (@peculiar/x509) or do not support elliptic curves (node-forge).
 * Tests verify the certificates with Node and, if it is installed, with OpenSSL.
 */

import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
} from "node:crypto";
import { type NodeRole, roleUri } from "../security/role.ts";
import * as der from "./der.ts";
import { type HostName, hostNameBytes } from "./host-name.ts";

/** A certificate and its key, as PEM. */
export interface SignedKey {
  readonly certificate: string;
  readonly key: string;
}

/** A certificate authority. */
export interface Authority {
  readonly name: string;
  readonly key: KeyObject;
  /** Identifies the authority's key in the certificates that it signs. */
  readonly keyId: Buffer;
}

/** The period in which a certificate is valid. */
export interface Validity {
  readonly from: Date;
  readonly to: Date;
}

const ECDSA_WITH_SHA256 = der.sequence(der.objectId("1.2.840.10045.4.3.2"));
const COMMON_NAME = der.objectId("2.5.4.3");
const SERVER_AUTH = der.objectId("1.3.6.1.5.5.7.3.1");
const CLIENT_AUTH = der.objectId("1.3.6.1.5.5.7.3.2");
const SERIAL_BYTES = 16;
const VERSION_3 = 2n;

// Key usage bits; the first one is the highest.
const SIGN_CERTIFICATES_AND_LISTS = der.bits(Buffer.of(0b0000_0110), 1);
const SIGN = der.bits(Buffer.of(0b1000_0000), 7);

/** Makes a new authority. Its name is unique, so that two authorities cannot be confused. */
export function makeAuthority(validity: Validity): SignedKey {
  const keys = newKeys();
  const name = `Sheaf authority ${randomBytes(4).toString("hex")}`;
  const self: Authority = { name, key: keys.privateKey, keyId: keyIdOf(keys.publicBytes) };
  const extensions = [
    // Basic constraints: an authority. The certificates that it signs cannot sign others.
    extension("2.5.29.19", der.sequence(der.boolean(true), der.integer(0n)), "critical"),
    // Key usage.
    extension("2.5.29.15", SIGN_CERTIFICATES_AND_LISTS, "critical"),
  ];
  return signed(self, name, keys, validity, extensions);
}

/** Makes a key, and a certificate for it that names a role and hosts. */
export function makeCertificate(
  authority: Authority,
  role: NodeRole,
  hosts: readonly HostName[],
  validity: Validity,
): SignedKey {
  const purposes = role === "client" ? [CLIENT_AUTH] : [SERVER_AUTH, CLIENT_AUTH];
  const names = [der.implicit(URI, Buffer.from(roleUri(role))), ...hosts.map(hostNameOf)];
  return makeLeaf(authority, `Sheaf ${role}`, { purposes, names }, validity);
}

/**
 * Makes a key, and a certificate that browsers accept for these hosts. It names no role, so no node
 * of the cluster accepts it.
 */
export function makeWebCertificate(
  authority: Authority,
  hosts: readonly HostName[],
  validity: Validity,
): SignedKey {
  const uses = { purposes: [SERVER_AUTH], names: hosts.map(hostNameOf) };
  return makeLeaf(authority, "Sheaf pages", uses, validity);
}

function makeLeaf(
  authority: Authority,
  subject: string,
  { purposes, names }: { readonly purposes: readonly Buffer[]; readonly names: readonly Buffer[] },
  validity: Validity,
): SignedKey {
  const keys = newKeys();
  const extensions = [
    // Basic constraints: not an authority.
    extension("2.5.29.19", der.sequence(), "critical"),
    // Key usage.
    extension("2.5.29.15", SIGN, "critical"),
    // Extended key usage.
    extension("2.5.29.37", der.sequence(...purposes)),
    // Subject alternative names.
    extension("2.5.29.17", der.sequence(...names)),
    // Authority key identifier.
    extension("2.5.29.35", der.sequence(der.implicit(0, authority.keyId))),
  ];
  return signed(authority, subject, keys, validity, extensions);
}

/** An existing authority, from its name and key. */
export function authorityOf(name: string, keyPem: string): Authority {
  const key = createPrivateKey(keyPem);
  return { name, key, keyId: keyIdOf(publicBytesOf(createPublicKey(key))) };
}

const DNS = 2;
const URI = 6;
const IP = 7;

function hostNameOf(host: HostName): Buffer {
  return der.implicit(host.kind === "ip" ? IP : DNS, hostNameBytes(host));
}

function signed(
  authority: Authority,
  subject: string,
  { privateKey, publicBytes }: Keys,
  validity: Validity,
  extensions: readonly Buffer[],
): SignedKey {
  const toBeSigned = der.sequence(
    der.explicit(0, der.integer(VERSION_3)),
    der.integer(serialNumber()),
    ECDSA_WITH_SHA256,
    nameOf(authority.name),
    der.sequence(der.time(validity.from), der.time(validity.to)),
    nameOf(subject),
    publicBytes,
    // Extensions; the last one is the subject key identifier.
    der.explicit(
      3,
      der.sequence(...extensions, extension("2.5.29.14", der.octets(keyIdOf(publicBytes)))),
    ),
  );
  const signature = sign("sha256", toBeSigned, authority.key);
  const bytes = der.sequence(toBeSigned, ECDSA_WITH_SHA256, der.bits(signature));
  return {
    certificate: pem("CERTIFICATE", bytes),
    key: privateKey.export({ type: "pkcs8", format: "pem" }) as string,
  };
}

/** Random and positive, as browsers require. */
function serialNumber(): bigint {
  const bytes = randomBytes(SERIAL_BYTES);
  bytes[0] = (bytes[0]! & 0x7f) | 0x40;
  return BigInt(`0x${bytes.toString("hex")}`);
}

function nameOf(commonName: string): Buffer {
  return der.sequence(der.set(der.sequence(COMMON_NAME, der.utf8(commonName))));
}

function extension(id: string, value: Buffer, critical?: "critical"): Buffer {
  const mark = critical === undefined ? [] : [der.boolean(true)];
  return der.sequence(der.objectId(id), ...mark, der.octets(value));
}

interface Keys {
  readonly privateKey: KeyObject;
  /** The public key, as certificates encode it. */
  readonly publicBytes: Buffer;
}

function newKeys(): Keys {
  const { privateKey, publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  return { privateKey, publicBytes: publicBytesOf(publicKey) };
}

function publicBytesOf(key: KeyObject): Buffer {
  return key.export({ type: "spki", format: "der" });
}

/** The size of a P-256 point. An encoded public key ends with its point. */
const POINT_BYTES = 65;

/**
 * The identifier of a key is the SHA-1 of its bits (RFC 5280, 4.2.1.2). No security depends on it.
 */
function keyIdOf(publicBytes: Buffer): Buffer {
  return createHash("sha1").update(publicBytes.subarray(-POINT_BYTES)).digest();
}

function pem(label: string, bytes: Buffer): string {
  const lines = bytes.toString("base64").match(/.{1,64}/g) ?? [];
  return `-----BEGIN ${label}-----\n${lines.join("\n")}\n-----END ${label}-----\n`;
}
