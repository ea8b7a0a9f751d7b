/**
 * A job module that a command has made in memory. It is bundled like a file in the current folder,
 * so it reaches slots, workers and Spark in the same way.
 */

export interface ModuleText {
  /** The job's name in displays and messages, such as `stream`. No such file need exist. */
  readonly name: string;
  /** JavaScript. */
  readonly text: string;
}

/** The job of a command: the path of its file, or its text. */
export type JobModule = string | ModuleText;

/** The path of a job's file, or the name of its text. */
export function pathOrName(job: JobModule): string {
  return typeof job === "string" ? job : job.name;
}
