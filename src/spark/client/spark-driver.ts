/**
 * The two ways to get a connection to Spark's driver. Either this process starts the driver with
 * spark-submit, or the driver has started this process, and has passed its socket path in an
 * environment variable.
 */

import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { makeWorkDirectory, removeWorkDirectory } from "../../engine/plan/work-directory.ts";
import { writeArchive } from "./archive.ts";
import { DriverLink } from "./driver-link.ts";
import { driverEnded } from "./spark-errors.ts";
import { endsWithin, SparkSubmit, type SubmitOptions } from "./spark-submit.ts";

/** Set by `sheaf_spark/client.py`. */
export const DRIVER_VARIABLE = "SHEAF_SPARK_DRIVER";
/** The time that a driver gets to cancel its tasks and to stop Spark. */
const STOP_TIMEOUT_MS = 10_000;

export interface SparkDriver {
  /** Rejects if Spark ends before its driver has connected. */
  readonly link: Promise<DriverLink>;
  /** The last lines of Spark's output; empty unless this process has started Spark. */
  printed(): string;
  /** Cancels the driver's running job. `isReady` says that Spark has started. It never throws. */
  close(isReady: boolean): Promise<void>;
}

export function connectToDriver(path: string): SparkDriver {
  const link = new DriverLink(connect(path), async () => driverEnded(""));
  return {
    link: Promise.resolve(link),
    printed: () => "",
    async close(isReady) {
      link.end();
      if (isReady) await endsWithin(link.closed, STOP_TIMEOUT_MS);
    },
  };
}

/** `words` are the arguments of spark-submit before the name of the program. */
export function startDriver(words: readonly string[], options: SubmitOptions): SparkDriver {
  // The path of a socket must be short, so this folder is not in the work folder of the run.
  const folder = makeWorkDirectory(tmpdir());
  const remove = () => removeWorkDirectory(folder);
  process.once("exit", remove);
  const server = createServer();
  let submit: SparkSubmit | undefined;
  let link: DriverLink | undefined;
  const spawned = writeArchive(folder.path, {}).then(async ({ script }) => {
    const path = join(folder.path, "driver");
    await once(server.listen(path), "listening");
    submit = new SparkSubmit([...words, script, "--connect", path], options);
    return submit;
  });
  const connected = async (): Promise<DriverLink> => {
    const started = await spawned;
    const [socket] = await Promise.race([once(server, "connection"), started.ended.then(() => [])]);
    if (socket === undefined) throw started.whyNotStarted();
    link = new DriverLink(socket as Socket, async () => {
      await started.end(STOP_TIMEOUT_MS);
      return driverEnded(started.printed);
    });
    return link;
  };
  return {
    link: connected(),
    printed: () => submit?.printed ?? "",
    async close(isReady) {
      await spawned.catch(() => undefined);
      server.close();
      link?.end();
      await submit?.end(isReady ? STOP_TIMEOUT_MS : 0);
      process.off("exit", remove);
      remove();
    },
  };
}
