/**
 * Identifies the member that the storage belongs to. One page of the state file has this identity
 * as text. All other checksums include it, so a file or an old block of another member is never
 * accepted.
 */

import { crc32 } from "node:zlib";
import { assert } from "../../../base/assert.ts";
import type { MemberId } from "../../../base/ids.ts";
import { CLUSTER_CHARS_MAX } from "./limits.ts";

/** A member of a cluster. */
export interface MemberIdentity {
  /** The cluster's name or id: 1 to 64 printable ASCII characters. */
  readonly cluster: string;
  readonly member: MemberId;
}

const CLUSTER = new RegExp(`^[!-~]{1,${CLUSTER_CHARS_MAX}}$`);

/** The number that identifies a member in checksums. */
export function identityTag({ cluster, member }: MemberIdentity): number {
  assert(CLUSTER.test(cluster), "a cluster's name is 1 to 64 printable ASCII characters");
  return crc32(`${cluster}\n${member}`);
}
