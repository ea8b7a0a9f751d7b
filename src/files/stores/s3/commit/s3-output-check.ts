/**
 * Checks an output on S3 before the first task runs, and refuses a prefix that contains data.
 * `--overwrite` replaces only outputs of Sheaf. A prefix is easily mistyped, it may be a whole
 * bucket, and removed objects cannot be restored.
 */

import { usage } from "../../../../base/error.ts";
import { counted } from "../../../../base/wording/numbers.ts";
import { outputExists } from "../../../commit/output-error.ts";
import type { S3Store, StoredObject } from "../s3-store.ts";
import { isS3Url, parseS3Url } from "../s3-url.ts";
import { inheritedParts } from "./s3-inherited-parts.ts";
import { readStoredManifest } from "./s3-manifest.ts";
import type { S3OutputLayout } from "./s3-output-layout.ts";

/** The output to check, and the inputs that it must not contain. */
export interface S3OutputCheckOptions {
  /** As messages show it. */
  readonly shown: string;
  readonly overwrite: boolean;
  /** Whether only single partitions are replaced. The caller then checks the objects. */
  readonly isTable?: boolean;
  readonly inputs: readonly string[];
}

/** @throws SheafError `USAGE` or `OUTPUT_EXISTS` when the job must not write there. */
export async function checkS3Output(
  store: S3Store,
  layout: S3OutputLayout,
  { shown, overwrite, inputs, isTable }: S3OutputCheckOptions,
): Promise<void> {
  const input = inputs.find((path) => isBelow(layout, path));
  if (input !== undefined) {
    throw usage(
      `Cannot write to ${shown}: it holds the input ${input}, which would be lost. ` +
        "Choose another output.",
    );
  }
  if (isTable) return;
  const objects: StoredObject[] = [];
  for await (const page of store.list(layout.at(""))) {
    objects.push(...page);
    const foreign = page.find(({ key }) => layout.entryOf(key).kind === "foreign");
    if (foreign === undefined) continue;
    throw outputExists(
      `The output ${shown} holds data that is not the output of a job ` +
        `(${layout.nameOf(foreign.key)}). ` +
        "Choose another prefix, or remove it; --overwrite replaces only outputs.",
      shown,
    );
  }
  const found = await readStoredManifest(store, layout);
  if (found !== undefined && found.manifest === undefined) {
    throw outputExists(
      `The output ${shown} holds a _SUCCESS that another tool has written. Choose another prefix, ` +
        "or remove what is there; --overwrite replaces only outputs.",
      shown,
    );
  }
  if (overwrite) return;
  const parts = found?.manifest?.parts ?? (await inheritedParts(store, layout, objects));
  if (found === undefined && parts.length === 0) return;
  const owner = found?.manifest ? `a run of ${found.manifest.job}` : "the output that it is in";
  throw outputExists(
    `The output ${shown} holds data: ${counted(parts.length, "part")} of ${owner}. ` +
      "Choose another, or pass --overwrite to replace it when the job succeeds.",
    shown,
  );
}

function isBelow(layout: S3OutputLayout, path: string): boolean {
  if (!isS3Url(path)) return false;
  const { bucket, key } = parseS3Url(path);
  return bucket === layout.bucket && key.startsWith(layout.prefix);
}
