/**
 * `sheaf init`: makes a new project.
 */

import type { CommandDefinition } from "./command.ts";

export const init: CommandDefinition = {
  name: "init",
  summary: "create a project with a job, a test and a tsconfig",
  description: "Creates a project with a word count, its test and a tsconfig. Overwrites nothing.",
  usage: "[DIR]",
  arguments: [["[DIR]", "the folder for the project (default: the current folder)"]],
  examples: `
Examples:
  Create a project in a new folder, and run its job:
    $ sheaf init my-job
    $ cd my-job
    $ npm install
    $ npm start

  Create a project in the current folder, if it has none of the files yet:
    $ sheaf init
`,
  async run([folder], _flags, dependencies) {
    const { initCommand } = await import("../init/init-command.ts");
    return await initCommand(folder, dependencies);
  },
};
