/**
 * `sheaf worker`: runs a worker of a cluster.
 */

import { Option } from "commander";
import { FETCH_TIMEOUT_MS_DEFAULT, SLOT_MEMORY_BYTES_DEFAULT } from "../../base/limits.ts";
import { durationInWords } from "../../base/wording/duration.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import type { WorkerFlags } from "../flags/worker-flags.ts";
import type { CommandDefinition } from "./command.ts";

export const worker: CommandDefinition<WorkerFlags> = {
  name: "worker",
  summary: "run tasks of a cluster on this machine",
  description: "Runs tasks of a cluster on this machine until it is stopped.",
  usage: "--masters HOST:PORT,... [options]",
  options: [
    new Option(
      "--masters <ADDRESSES>",
      "the masters, separated by commas; the worker finds the leader",
    ),
    new Option(
      "--work-dir <DIR>",
      "where intermediate data goes (default: the system's temporary folder)",
    ),
    new Option(
      "--slots <N>",
      "number of concurrent tasks (default: the number of cores, limited by memory)",
    ),
    new Option(
      "--memory <SIZE>",
      `memory for each slot (default: ${sizeInWords(SLOT_MEMORY_BYTES_DEFAULT)}, or less in a small container)`,
    ),
    new Option(
      "--listen <HOST:PORT>",
      "the address where other workers fetch map outputs (default: loopback, any port)",
    ),
    new Option(
      "--advertise <HOST:PORT>",
      "the address that other workers use, if different from --listen",
    ),
    new Option("--name <NAME>", "a unique worker name (default: the machine's name and the port)"),
    new Option(
      "--host <NAME>",
      "this machine's name in located(), which places tasks near their input",
    ),
    new Option("--rack <NAME>", "the name of this machine's rack in located()"),
    new Option(
      "--fetch-timeout <TIME>",
      `idle timeout for shuffle fetches (default: ${durationInWords(FETCH_TIMEOUT_MS_DEFAULT)})`,
    ),
    new Option("--fetch-own", "fetch its own map outputs, too, to measure it").hideHelp(),
    new Option(
      "--certs <DIR>",
      'a folder with the certificates that "sheaf certs" made for workers',
    ),
    new Option("--json", "log a line of JSON for each event"),
  ],
  examples: `
Examples:
  Try a worker on the machine of the master:
    $ sheaf worker --masters 127.0.0.1:7077

  Run a worker on its own machine, with the certificates that "sheaf certs" made:
    $ sheaf worker --masters master-1:7077,master-2:7077,master-3:7077 --certs certs \\
        --listen 0.0.0.0:7078 --advertise worker-1:7078 --work-dir /var/lib/sheaf

  Run four tasks at once with 1 GB each, and prefer tasks whose input is near (see located()):
    $ sheaf worker --masters 127.0.0.1:7077 --slots 4 --memory 1GB --host web-3 --rack r12

Anyone who can submit a job can run code on the workers, as the user who started them. SIGTERM and
Ctrl-C stop the worker, which then removes its files; a second signal ends it at once.
Exit codes: 0 stopped by SIGTERM, 1 the cluster refused it, 2 usage error, 130 interrupted.
`,
  async run(_words, flags, dependencies) {
    const { workerCommand } = await import("../node/worker-command.ts");
    return await workerCommand(flags, dependencies);
  },
};
