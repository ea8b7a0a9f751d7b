/**
 * The definition of a command: its help texts, and the function that runs it. Each command has one
 * file in this folder, and one line in the list in `program.ts`.
 */

import type { Option } from "commander";
import type { Dependencies } from "../dependencies.ts";

/** A command. `Flags` are the values of its options, by their long names in camel case. */
export interface CommandDefinition<Flags extends object = object> {
  readonly name: string;
  /** One line in the list of commands. */
  readonly summary: string;
  readonly description: string;
  /** The usage line, without the name of the command. */
  readonly usage: string;
  /**
   * Names in brackets, with their descriptions. All are optional for commander, because `run` has
   * the better message for a missing one.
   */
  readonly arguments?: readonly (readonly [name: string, description: string])[];
  readonly options?: readonly Option[];
  /** The end of the help: examples first, exit codes last. */
  readonly examples: string;
  /** The title above the command in the list of commands; "Commands:" unless given. */
  readonly group?: string;
  /** A command has subcommands or `run`. */
  readonly subcommands?: readonly CommandDefinition[];
  /** Whether this subcommand runs when the user names no subcommand. */
  readonly isDefault?: boolean;
  /** Rewrites the words after the name of the command, before they are parsed. */
  respell?(words: readonly string[]): Promise<string[]>;
  /**
   * Runs the command and returns the exit code. It loads its implementation with `import()`,
   * because every start of `sheaf` loads all definitions. Throws `USAGE` for wrong arguments.
   */
  run?(words: readonly string[], flags: Flags, dependencies: Dependencies): Promise<number>;
}
