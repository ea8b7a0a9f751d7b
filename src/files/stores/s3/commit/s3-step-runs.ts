/**
 * On a cluster without a shared disk, sorted runs pass from one pipeline step to the next through
 * S3. They are objects below the output, under the id of the job, with names that readers of the
 * output ignore.
 */

import type { StepLabel } from "../../../../api/results/report.ts";
import { inParallel } from "../../../../base/in-parallel.ts";
import type { StepRuns } from "../../../commit/output-committer.ts";
import { stepRunsName } from "../../../commit/part/part-name.ts";
import { REQUESTS_AT_ONCE } from "../../../commit/remote-committer.ts";
import { planningPolicy } from "../s3-settings.ts";
import { S3Store } from "../s3-store.ts";
import { parseS3Url, type S3Location, s3Url } from "../s3-url.ts";
import { collectPages } from "./s3-leftovers.ts";
import type { S3OutputLayout } from "./s3-output-layout.ts";

export class S3StepRuns implements StepRuns {
  readonly #layout: S3OutputLayout;
  readonly #run: string;

  constructor(layout: S3OutputLayout, run: string) {
    this.#layout = layout;
    this.#run = run;
  }

  /** Makes nothing, because a folder on S3 is only a prefix of keys. */
  open(step: StepLabel): string {
    return s3Url(this.#layout.intermediate(this.#run, stepRunsName(step)));
  }

  readonly remove = removeFolder;

  /** Removes all intermediate objects of this job. It never throws. */
  async removeAll(): Promise<void> {
    await removeBelow(this.#layout.intermediate(this.#run, ""));
  }
}

/** See `StoreWriter.remove`. */
export async function removeFolder(url: string): Promise<void> {
  await removeBelow(parseS3Url(`${url}/`));
}

/** Removes the objects and aborts the uploads with this prefix. */
async function removeBelow(location: S3Location): Promise<void> {
  const { bucket } = location;
  // The job waits for this, so it uses few retries. If it fails, the rest is removed when the job
  // ends, or by the next job with this output.
  const store = new S3Store({ role: "write", policy: planningPolicy() });
  try {
    for await (const page of store.list(location)) {
      await inParallel(page, REQUESTS_AT_ONCE, ({ key }) => store.remove({ bucket, key }));
    }
    for (const { key, uploadId } of await collectPages(store.uploads.list(location))) {
      await store.uploads.abort({ bucket, key }, uploadId);
    }
  } catch {
    // See above.
  }
}
