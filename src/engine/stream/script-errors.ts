/**
 * The standard error of a script. `reporter:counter:` and `reporter:status:` lines are Hadoop's
 * protocol. Of the other lines, the first and the last ones go to the attempt's log.
 */

import { sizeInWords } from "../../base/wording/size.ts";

const HEAD_CHARS_MAX = 128 * 1024;
const TAIL_CHARS_MAX = 16 * 1024;
/** A longer line is cut into several. */
const LINE_CHARS_MAX = 4096;
const REPORT = /^reporter:(?:status:(.*)|counter:([^,\n]*),([^,\n]*),([+-]?\d{1,15})\s*?)\n/gm;

export class ScriptErrors {
  /** The text of the last `reporter:status:` line. */
  status = "";
  #head = "";
  #tail = "";
  #droppedChars = 0;
  #unended = "";
  readonly #count: (name: string, amount: number) => void;

  constructor(count: (name: string, amount: number) => void) {
    this.#count = count;
  }

  /** Takes the next bytes, as Latin-1. */
  add(text: string): void {
    let all = this.#unended + text.replaceAll("\r\n", "\n").replaceAll("\r", "\n");
    if (all.length - all.lastIndexOf("\n") > LINE_CHARS_MAX) all += "\n";
    const end = all.lastIndexOf("\n") + 1;
    this.#unended = all.slice(end);
    const others = all.slice(0, end).replace(REPORT, (_, status, group, name, amount) => {
      if (status !== undefined) this.status = decoded(status).trim();
      else this.#count(decoded(`${group.trimStart()}.${name}`), Number(amount));
      return "";
    });
    this.#keep(others);
  }

  /** Counts a last line without an end. */
  end(): void {
    if (this.#unended !== "") this.add("\n");
  }

  /** Writes the lines to the console, which the slot keeps as the attempt's log. */
  log(): void {
    const gap = `... (${sizeInWords(this.#droppedChars)} are left out)\n`;
    const text = this.#head + (this.#droppedChars > 0 ? gap : "") + this.#tail + this.#unended;
    if (text !== "") console.error("%s", decoded(text).replace(/\n$/, ""));
  }

  #keep(lines: string): void {
    if (this.#head.length < HEAD_CHARS_MAX) {
      this.#head += lines;
      return;
    }
    const tail = this.#tail + lines;
    const start = tail.length > TAIL_CHARS_MAX ? tail.length - TAIL_CHARS_MAX : 0;
    this.#droppedChars += start;
    this.#tail = tail.slice(start);
  }
}

function decoded(latin1: string): string {
  return Buffer.from(latin1, "latin1").toString();
}
