/**
 * Reads the list of masters that clients and workers take.
 */

import { type Address, parseAddress } from "../../cluster/rpc/security/address.ts";

/**
 * Reads "HOST:PORT,HOST:PORT". Ignores empty entries, such as after a last comma. Throws `USAGE`.
 */
export function readMasterList(what: string, words: string): Address[] {
  const named = words.split(",").flatMap((word) => word.trim() || []);
  return named.map((word) => parseAddress(what, word));
}
