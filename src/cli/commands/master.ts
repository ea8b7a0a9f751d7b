/**
 * `sheaf master`: runs a master of a cluster.
 */

import { Option } from "commander";
import { durationInWords } from "../../base/wording/duration.ts";
import {
  MASTER_LISTEN_DEFAULT,
  PING_INTERVAL_MS_DEFAULT,
  PING_TIMEOUT_MS_DEFAULT,
} from "../flags/master-defaults.ts";
import type { MasterFlags } from "../flags/master-flags.ts";
import type { CommandDefinition } from "./command.ts";

export const master: CommandDefinition<MasterFlags> = {
  name: "master",
  summary: "run a master of a cluster",
  description: "Accepts jobs from clients and assigns their tasks to workers, until it is stopped.",
  usage: "--data DIR [options]",
  options: [
    new Option("--data <DIR>", "the folder where the master stores its data"),
    new Option(
      "--listen <HOST:PORT>",
      `the address to listen on (default: ${MASTER_LISTEN_DEFAULT})`,
    ),
    new Option("--id <N>", "the master's id in its group (default: 1)"),
    new Option("--peers <ID=HOST:PORT,...>", "all masters of the group, including this one"),
    new Option(
      "--join",
      "join a running group: start without data, and copy it from the other masters",
    ),
    new Option(
      "--certs <DIR>",
      "a folder with its certificate, the authority's certificate and the client token",
    ),
    new Option(
      "--ping-interval <TIME>",
      `how often workers are pinged (default: ${durationInWords(PING_INTERVAL_MS_DEFAULT)})`,
    ),
    new Option(
      "--ping-timeout <TIME>",
      "declare a worker lost after this long without a response (default: " +
        `${durationInWords(PING_TIMEOUT_MS_DEFAULT)})`,
    ),
    new Option(
      "--history <s3://BUCKET/PREFIX>",
      "archive the history of finished jobs here, for `sheaf ui --history`",
    ),
    new Option("--json", "log events as lines of JSON on standard error"),
  ],
  examples: `
Examples:
  Try a master, two workers and a job on one machine, each in its own terminal:
    $ sheaf master --data master-data
    $ sheaf worker --masters 127.0.0.1:7077 --slots 1
    $ sheaf worker --masters 127.0.0.1:7077 --slots 1
    $ sheaf run word-count.ts texts/ -o counts --masters 127.0.0.1:7077

  Listen to other machines, with the certificates and the token that "sheaf certs" made:
    $ sheaf master --data /var/lib/sheaf --listen 0.0.0.0:7077 --certs certs

  Run three masters, so that any one of them may fail (each has its own --id and --data):
    $ sheaf master --id 1 --peers 1=10.0.0.1:7077,2=10.0.0.2:7077,3=10.0.0.3:7077 \\
        --listen 0.0.0.0:7077 --certs certs --data /var/lib/sheaf

  Start a new master that replaces a lost one ("sheaf cluster replace" then gives it the vote):
    $ sheaf master --id 4 --join --peers 1=10.0.0.1:7077,3=10.0.0.3:7077,4=10.0.0.4:7077 \\
        --listen 0.0.0.0:7077 --certs certs --data /var/lib/sheaf

Inputs and outputs must be on S3, on HDFS, or on a disk that all machines see under the same
path. A master that is started again with the same --data continues its jobs, however it ended.
Anyone who can submit a job can run code on the workers, and on the masters, which plan the jobs.
Exit codes: 0 stopped, 1 it could not continue, 2 usage error, 130 interrupted.
`,
  async run(_words, flags, dependencies) {
    const { masterCommand } = await import("../node/master-command.ts");
    return await masterCommand(flags, dependencies);
  },
};
