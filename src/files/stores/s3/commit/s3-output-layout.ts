/**
 * The names of the objects in an output on S3. Objects cannot be renamed there, so each name
 * contains the id of the run that wrote it. Only the manifest says which objects are the output:
 *
 *     PREFIX/_SUCCESS                              the manifest
 *     PREFIX/[FOLDERS/]part-00000-RUN[.ENDING]     a part
 *     PREFIX/_bad/RUN/..., PREFIX/_logs/RUN/...    bad records and logs
 *     PREFIX/_runs/RUN.json                        a run that is active or has crashed
 *     PREFIX/_steps/RUN/...                        files between steps, and leftovers of attempts
 */

import { runOfPart, SUCCESS_FILE } from "../../../../api/results/manifest.ts";
import { besideInStore } from "../../../commit/one-file/folder-beside.ts";
import { SIDE_FOLDERS } from "../../../commit/side-files.ts";
import type { S3Location } from "../s3-url.ts";

const RUNS_FOLDER = "_runs/";
const STEPS_FOLDER = "_steps/";
const SIDE_FILE = new RegExp(`^(?:${SIDE_FOLDERS.join("|")})/([0-9a-f]{16})/`);
const MARKER = /^_runs\/([0-9a-f]{16})\.json$/;
const INTERMEDIATE = /^_steps\/([0-9a-f]{16})\//;

/** The kind of an object, according to its name below the prefix. */
export type Entry =
  | { readonly kind: "manifest" }
  /** An empty object that the S3 web console makes for a folder. */
  | { readonly kind: "folder" }
  | { readonly kind: "part" | "side file" | "marker" | "intermediate"; readonly run: string }
  | { readonly kind: "foreign" };

export class S3OutputLayout {
  readonly bucket: string;
  /** Ends with a slash, or is empty for a whole bucket. */
  readonly prefix: string;

  constructor({ bucket, key }: S3Location) {
    this.bucket = bucket;
    const trimmed = key.replace(/\/+$/, "");
    this.prefix = trimmed === "" ? "" : `${trimmed}/`;
  }

  /** The location of an object with this name below the prefix; "" for the prefix itself. */
  at(name: string): S3Location {
    return { bucket: this.bucket, key: this.prefix + name };
  }

  nameOf(key: string): string {
    return key.slice(this.prefix.length);
  }

  get manifest(): S3Location {
    return this.at(SUCCESS_FILE);
  }

  /** The prefix beside this one, for a manifest that belongs there; none for a whole bucket. */
  get beside(): S3OutputLayout | undefined {
    const { bucket, prefix } = this;
    return prefix === ""
      ? undefined
      : new S3OutputLayout({ bucket, key: besideInStore(prefix.slice(0, -1)) });
  }

  /**
   * The prefixes whose manifest may list the parts in this one, the nearest first. This one may be
   * the folder of a partition, and be in that of a named output.
   */
  get above(): S3OutputLayout[] {
    const { bucket, prefix } = this;
    if (prefix === "") return [];
    const key = prefix.slice(0, prefix.slice(0, -1).lastIndexOf("/") + 1);
    const parent = new S3OutputLayout({ bucket, key });
    return prefix.includes("=", key.length) ? [parent, ...parent.above] : [parent];
  }

  get markers(): S3Location {
    return this.at(RUNS_FOLDER);
  }

  marker(run: string): S3Location {
    return this.at(`${RUNS_FOLDER}${run}.json`);
  }

  sideFile(run: string, folder: string, name: string): S3Location {
    return this.at(`${folder}/${run}/${name}`);
  }

  /** The prefix of the intermediate objects of all runs. */
  get allIntermediate(): S3Location {
    return this.at(STEPS_FOLDER);
  }

  /** An intermediate object of one run; "" for the prefix of all of them. */
  intermediate(run: string, name: string): S3Location {
    return this.at(`${STEPS_FOLDER}${run}/${name}`);
  }

  entryOf(key: string): Entry {
    const name = this.nameOf(key);
    if (name === SUCCESS_FILE) return { kind: "manifest" };
    if (name === "" || name.endsWith("/")) return { kind: "folder" };
    const part = runOfPart(name);
    if (part !== undefined) return { kind: "part", run: part };
    const side = SIDE_FILE.exec(name)?.[1];
    if (side !== undefined) return { kind: "side file", run: side };
    const marker = MARKER.exec(name)?.[1];
    if (marker !== undefined) return { kind: "marker", run: marker };
    const intermediate = INTERMEDIATE.exec(name)?.[1];
    if (intermediate !== undefined) return { kind: "intermediate", run: intermediate };
    return { kind: "foreign" };
  }
}
