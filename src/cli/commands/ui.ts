/** `sheaf ui`: serves the web pages that show runs. */

import { Option } from "commander";
import { clusterOptions, ON_A_CLUSTER, WAIT_ONCE } from "../flags/cluster-options.ts";
import type { UiFlags } from "../flags/ui-flags.ts";
import type { CommandDefinition } from "./command.ts";

export const ui: CommandDefinition<UiFlags> = {
  name: "ui",
  summary: "show runs in the browser, live and past",
  description:
    "Serves the web UI for local runs or a cluster (--masters) until stopped. Prints a " +
    "one-time sign-in link.",
  usage: "[options]",
  options: [
    new Option("--open", "open the web UI in the browser"),
    new Option(
      "--listen <HOST:PORT>",
      "the address to listen on (default: 127.0.0.1:7079, or the next free port)",
    ),
    new Option("--advertise <URL>", "the public URL of the web UI, behind a reverse proxy"),
    new Option(
      "--metrics-token <FILE>",
      "a file with the token for /metrics (default: metrics-token in --certs)",
    ),
    new Option(
      "--history <s3://BUCKET/PREFIX>",
      "show the jobs that `sheaf master --history` has copied there",
    ).conflicts("masters"),
    new Option("--background <TIME>").hideHelp(),
    ...[
      ...clusterOptions(WAIT_ONCE),
      new Option("--allow-cancel", "allow signed-in users to cancel jobs"),
    ].map((option) => option.helpGroup(ON_A_CLUSTER)),
  ],
  examples: `
Examples:
  Show current and past local runs:
    $ sheaf ui --open

  Show the jobs of a cluster:
    $ sheaf ui --masters 10.0.0.1:7077,10.0.0.2:7077 --certs certs

  Show the jobs of a cluster that no longer exists:
    $ sheaf ui --history s3://my-bucket/sheaf-history

  Serve the pages to other machines, with the certificate that "sheaf certs" made:
    $ sheaf ui --masters 10.0.0.1:7077 --certs certs --listen 0.0.0.0:7079

  Serve them behind a proxy on this machine:
    $ sheaf ui --masters 10.0.0.1:7077 --certs certs --advertise https://example.com/sheaf/

The address that is printed works once. When a browser has used it, another one is printed. The
pages change nothing, unless --allow-cancel is given. /metrics has metrics for Prometheus.
Exit codes: 0 stopped by SIGTERM, 2 usage error, 130 interrupted.
`,
  async run(_words, flags, dependencies) {
    const { uiCommand } = await import("../ui/ui-command.ts");
    return await uiCommand(flags, dependencies);
  },
};
