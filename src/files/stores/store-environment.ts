/** Collects the variables that a client sends with a job, so that workers reach the same stores. */

import { isHdfsUrl } from "./hdfs/hdfs-url.ts";

/**
 * Returns the environment variables for a job; `paths` are its inputs and its output. They contain
 * no secret: each machine has its own credentials, or the user sends them with `--env`.
 *
 * @throws SheafError `USAGE` if Hadoop's settings cannot be read.
 */
export async function storeEnvironment(
  paths: readonly string[],
  env: Readonly<Record<string, string | undefined>> = process.env,
): Promise<Record<string, string>> {
  if (!paths.some(isHdfsUrl)) return {};
  const { hdfsEnvironment } = await import("./hdfs/hdfs-settings.ts");
  return hdfsEnvironment(env);
}
