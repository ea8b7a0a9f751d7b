/**
 * Makes a server listen on an address, and gives a readable error if that fails.
 */

import type { Server } from "node:net";
import { assert } from "../../../base/assert.ts";
import { messageOf, systemCodeOf, usage } from "../../../base/error.ts";
import { type Address, addressText } from "../security/address.ts";

const REASONS: Readonly<Record<string, string>> = {
  EADDRINUSE: "another process listens there",
  EADDRNOTAVAIL: "this machine has no such address",
  EACCES: "the system does not allow it",
  ENOTFOUND: "there is no host with this name",
};

/**
 * Resolves to the port. Throws `USAGE` if the server cannot listen there, with the system's error
 * as its cause. `onTrouble` gets later errors, which end one connection but not the server. The
 * usual cause is a lack of file descriptors.
 */
export function listenOn(
  server: Server,
  address: Address,
  onTrouble: (trouble: string) => void,
): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once("error", (error) => {
      const reason = REASONS[systemCodeOf(error) ?? ""] ?? messageOf(error);
      const message = `Cannot listen on ${addressText(address)}: ${reason}.`;
      reject(usage(message, error));
    });
    server.listen({ host: address.host, port: address.port }, () => {
      server.removeAllListeners("error");
      server.on("error", (error) => onTrouble(messageOf(error)));
      const bound = server.address();
      assert(bound !== null && typeof bound === "object", "a TCP server has an address");
      resolve(bound.port);
    });
  });
}
