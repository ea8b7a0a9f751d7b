/**
 * Records which files and folders of the input are not read, and which are read more than once, so
 * that a run can report it.
 */

import type { LeftOut } from "../../api/results/report.ts";
import { compareUtf8 } from "../../base/bytes/compare-utf8.ts";
import { portableName } from "../../base/paths/path-bytes.ts";
import { cut } from "../../base/wording/cut.ts";
import { counted, withCommas } from "../../base/wording/numbers.ts";

const EXAMPLES_MAX = 3;
const EXAMPLE_CHARS_MAX = 200;

export class LeftOutNames {
  #hidden = 0;
  #links = 0;
  /** The first names in sorted order, because disks list them in any order. */
  readonly #examples: string[] = [];
  #repeated = 0;
  #repeatedPath = "";
  #replaced = 0;
  #unended: string | undefined;

  /** Adds a file or folder that is not input because of its name. */
  hidden(name: string): void {
    this.#hidden++;
    this.#addExample(name);
  }

  /** Adds a link to a file or folder that is read anyway. */
  link(name: string): void {
    this.#links++;
    this.#addExample(name);
  }

  /** Adds a file that several inputs name, and that is read once for each. */
  repeated(path: string): void {
    this.#repeated++;
    this.#repeatedPath ||= path;
  }

  /** Adds a file that is not in the current version of its table. */
  replaced(): void {
    this.#replaced++;
  }

  /** Notes a tar archive without an end, whose last files may be missing. */
  unended(name: string): void {
    this.#unended ??= name;
  }

  /** Adds all that another list has left out. */
  addAll(other: LeftOutNames): void {
    this.#hidden += other.#hidden;
    this.#links += other.#links;
    this.#unended ??= other.#unended;
    for (const name of other.#examples) this.#addExample(name);
  }

  /** For the event `job-started`; undefined if everything is read. */
  get facts(): LeftOut | undefined {
    if (this.#hidden + this.#links === 0) return undefined;
    return { hidden: this.#hidden, links: this.#links, examples: this.#examples.map(portableName) };
  }

  /** Warnings about the files in archives, which only the map tasks see. */
  get inArchives(): string[] {
    if (this.#unended === undefined) return this.#notRead;
    const name = cut(this.#unended, EXAMPLE_CHARS_MAX);
    return [
      ...this.#notRead,
      `${name} lacks the end of a tar archive. If it is truncated, files are missing.`,
    ];
  }

  get #notRead(): string[] {
    const { hidden = 0, links = 0, examples = [] } = this.facts ?? {};
    const counts = [
      hidden > 0 && `${withCommas(hidden)} hidden`,
      links > 0 && counted(links, "link"),
    ];
    const more = hidden + links > examples.length ? ", ..." : "";
    const names = examples.map((name) => cut(name, EXAMPLE_CHARS_MAX)).join(", ") + more;
    return names === ""
      ? []
      : [`not read in archives: ${counts.filter(Boolean).join(", ")} (${names})`];
  }

  /** Warnings about the inputs. */
  get warnings(): string[] {
    if (this.#replaced === 0) return this.#readTwice;
    const files = counted(this.#replaced, "file");
    return [...this.#readTwice, `not read: ${files} of earlier versions of a Delta table`];
  }

  get #readTwice(): string[] {
    if (this.#repeated === 0) return [];
    const what = this.#repeated === 1 ? "A file is" : `${counted(this.#repeated, "file")} are`;
    return [
      `${what} named by more than one input, and read for each of them: ${this.#repeatedPath}. ` +
        "If that is not intended, name the folder that holds it, or use a pattern in quotes.",
    ];
  }

  #addExample(name: string): void {
    const last = this.#examples[EXAMPLES_MAX - 1];
    if (last !== undefined && compareUtf8(name, last) >= 0) return;
    this.#examples.push(name);
    this.#examples.sort(compareUtf8).splice(EXAMPLES_MAX);
  }
}
