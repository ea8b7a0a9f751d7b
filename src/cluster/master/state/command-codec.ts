/**
 * Encodes commands for the log: a version byte, then MessagePack, which is compressed if it is
 * large. Each command can be decoded by itself, because compaction removes the beginning of the
 * log.
 */

import { deflateRawSync, inflateRawSync } from "node:zlib";
// The package's main entry loads a native addon, which takes 45 ms. So all code of a master imports
// only this entry.
import { Packr } from "msgpackr/pack";
import { assert } from "../../../base/assert.ts";
import { packNamed, unpackNamed } from "../../../base/bytes/packed-names.ts";
import type { SetMemberAddress, TimedCommand } from "./cluster-command.ts";

/** The version byte also says whether the rest is compressed. */
const PLAIN = 1;
const COMPRESSED = 2;
/**
 * A command that names a hundred thousand runs or parts is repetitive, and would not fit a log
 * entry uncompressed. Compressing ten megabytes takes 20 ms.
 */
const COMPRESSED_FROM_BYTES = 1024 * 1024;

/**
 * Objects are written as maps with field names, so that a later version can read them even if it
 * has other fields.
 */
const packr = new Packr({ useRecords: false, copyBuffers: true });

/** Encodes a command. The caller owns the bytes. */
export function encodeCommand(command: TimedCommand): Uint8Array {
  const packed = packNamed(packr, command);
  const isLarge = packed.length >= COMPRESSED_FROM_BYTES;
  const body = isLarge ? deflateRawSync(packed, { level: 1 }) : packed;
  const bytes = new Uint8Array(1 + body.length);
  bytes[0] = isLarge ? COMPRESSED : PLAIN;
  bytes.set(body, 1);
  return bytes;
}

/**
 * Decodes a command. The log's checksums guarantee the bytes. A command of an unknown version ends
 * the process.
 */
export function decodeCommand(bytes: Uint8Array): TimedCommand {
  const [version] = bytes;
  assert(
    version === PLAIN || version === COMPRESSED,
    `this version can read commands of version ${version}`,
  );
  const body = bytes.subarray(1);
  return unpackNamed(packr, version === PLAIN ? body : inflateRawSync(body)) as TimedCommand;
}

/**
 * Every command of this type contains this string, and hardly any other command does. So commands
 * without it need not be decoded.
 */
const SETS_ADDRESS = "set-member-address" satisfies SetMemberAddress["type"];

/**
 * The command, if it sets the address of a master. Every logged command is checked, so this must be
 * fast.
 */
export function addressIn(bytes: Uint8Array): SetMemberAddress | undefined {
  const { buffer, byteOffset, byteLength } = bytes;
  if (!Buffer.from(buffer, byteOffset, byteLength).includes(SETS_ADDRESS)) return undefined;
  const command = decodeCommand(bytes);
  return command.type === SETS_ADDRESS ? command : undefined;
}
