/**
 * `sheaf doctor`: checks the data folder of a master, or the output of a job, for damage.
 */

import { Option } from "commander";
import type { DoctorFlags } from "../doctor/doctor-command.ts";
import type { CommandDefinition } from "./command.ts";

export const doctor: CommandDefinition<DoctorFlags> = {
  name: "doctor",
  summary: "check the data folder of a master, or an output, for damage",
  description:
    "Checks the data folder of a master, or the output of a job, for damage, and shows what is in it.",
  usage: "DIR [options]",
  arguments: [["[DIR]", "the --data folder of a master that is not running, or an output folder"]],
  options: [new Option("--json", "print one JSON object")],
  examples: `
Examples:
  Check the data of a master that is not running:
    $ sheaf doctor /var/lib/sheaf/master

  Check after a power failure whether the output of a job is complete:
    $ sheaf doctor counts

  Print only the verdict, for a script:
    $ sheaf doctor /var/lib/sheaf/master --json | jq .verdict

It reads every byte and changes nothing. It cannot repair a log, because cutting off the damaged
part could undo what the cluster has decided. When a damaged master starts, the other masters send
it the lost data.
Exit codes: 0 everything is complete and undamaged; 1 something is damaged, cannot be read, or must
still come from the other masters; 2 usage error.
`,
  async run([folder], flags, dependencies) {
    const { doctorCommand } = await import("../doctor/doctor-command.ts");
    return await doctorCommand(folder, flags, dependencies);
  },
};
