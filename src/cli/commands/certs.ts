/**
 * `sheaf certs`: makes certificates and a token for a cluster.
 */

import { Option } from "commander";
import type { CertsFlags } from "../node/certs-command.ts";
import type { CommandDefinition } from "./command.ts";

export const certs: CommandDefinition<CertsFlags> = {
  name: "certs",
  summary: "generate certificates and a token for a cluster",
  description:
    "Generates a certificate authority, certificates for masters, workers and clients, and a " +
    "client token. Overwrites nothing.",
  usage: "DIR [options]",
  arguments: [["[DIR]", "a new folder for the certificates"]],
  options: [
    new Option(
      "--hosts <HOSTS>",
      "hosts of masters and workers (default: this machine's loopback)",
    ),
    new Option("--days <N>", "how long certificates are valid (default: 365)"),
    new Option("--ca <DIR>", "reuse the CA and token from an existing certificate folder"),
  ],
  examples: `
Examples:
  Generate the files that a cluster needs to listen on the network:
    $ sheaf certs certs

  Add host names, for other tools that call the cluster, such as grpcurl:
    $ sheaf certs certs --hosts "master-1.example,*.workers.example,10.0.0.7"

  Renew the certificates before they expire, with the same authority:
    $ sheaf certs new-certs --ca certs

Masters, workers and clients check the role in a certificate, not its host names. Keys are ECDSA on
P-256, and only their owner can read them.
`,
  async run([folder], flags, dependencies) {
    const { certsCommand } = await import("../node/certs-command.ts");
    return await certsCommand(folder, flags, dependencies);
  },
};
