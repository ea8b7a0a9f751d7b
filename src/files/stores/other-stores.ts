/**
 * Refuses the URLs of stores that Spark reads and Sheaf does not. They would otherwise be treated
 * as relative paths, and an output would go to a folder named `gs:`.
 */

import { usage } from "../../base/error.ts";

const SEE = "See docs/how-to/cloud-stores.md.";

/** @throws SheafError `USAGE` that says how to reach the store. */
export function refuseOtherStore(path: string): void {
  const [, scheme, rest = ""] = /^(gs|abfss?|wasbs?|adl|dbfs|viewfs):\/+(.*)$/is.exec(path) ?? [];
  if (scheme === undefined) return;
  throw usage(`Cannot use ${path}: ${adviceFor(scheme.toLowerCase(), rest)}`);
}

/** @throws SheafError `USAGE` with a command that reads the input. */
export function refuseWebAddress(input: string): void {
  if (!/^(ht|f)tps?:\/\//i.test(input)) return;
  throw usage(
    `Cannot read ${input}: Sheaf has no store for such URLs. Fetch it with another program: ` +
      `curl -fL '${input.replaceAll("'", "%27")}' | sheaf run JOB - -o DIR`,
  );
}

function adviceFor(scheme: string, rest: string): string {
  const below = rest.replace(/^[^/]*\/?/, "");
  switch (scheme) {
    case "gs":
      return (
        `Sheaf reaches Google Cloud Storage through its S3 interface. Write s3://${rest}, set ` +
        "AWS_ENDPOINT_URL=https://storage.googleapis.com, and put an HMAC key into " +
        `AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. ${SEE}`
      );
    case "dbfs":
      return (
        "Sheaf reads the files of Databricks through their mount. Write " +
        `${rest.startsWith("Volumes/") ? "" : "/dbfs"}/${rest}. ${SEE}`
      );
    case "viewfs":
      return "Sheaf does not read mount tables. Write the hdfs:// URL to which the path leads.";
    default:
      return (
        "Sheaf has no client for Azure's storage. Reach it through an S3 gateway such as S3Proxy, " +
        `and write s3://${rest.replace(/[@/].*/s, "")}/${below}. Or mount the container with ` +
        `BlobFuse2 on each machine, and write a path such as /mnt/data/${below}. ${SEE}`
      );
  }
}
