/**
 * Writes the code of a `ByteMatcher`.
 *
 * The code of a term contains that of all later ones. It returns true if they match, and otherwise
 * falls through with the captures as they were.
 */

import type {
  Alternatives,
  Group,
  Term,
} from "../../../../../formats/text/lines/pattern-syntax.ts";
import { givingUp, narrowRun, wideRun } from "./run-code.ts";
import { before, mayBeWide, WideClass } from "./wide-class.ts";

export interface ByteClass {
  readonly ranges: readonly ByteRange[];
  readonly isRun: boolean;
}

type ByteRange = readonly [first: number, end: number];

/** What follows a term. */
interface Rest {
  /** The code that matches it from this position on. */
  readonly from: (at: string) => string;
  /** False if it cannot match before this byte. `WIDE` stands for all beyond ASCII. */
  readonly mayBegin: (byte: number) => boolean;
}

const WIDE = 128;
const BYTES = Array.from({ length: WIDE + 1 }, (_, byte) => byte);
/** V8 does not optimize a much longer function. */
const TERMS_MAX = 250;
const SKIPPED_RANGES_MAX = 3;
export const PARAMETERS = "bytes, start, end, places";
/** Thrown for a pattern that is left to V8. */
export const UNSUPPORTED: symbol = Symbol("unsupported");

export class MatcherWriter {
  readonly constants: Map<string, unknown> = new Map<string, unknown>([["before", before]]);
  readonly functions: string[] = [];
  hasAssertion = false;
  /** Set if each turn of a group is a call. */
  isRecursive = false;
  readonly #tables = new Map<string, Uint8Array>();
  readonly #flags: string;
  #names = 0;
  #terms = 0;

  constructor(flags: string) {
    this.#flags = flags;
  }

  /** The code that tries a match at `first`, and may move that past further hopeless places. */
  attempt(body: Alternatives, isAnchored: boolean): string {
    const whole = this.#alternatives(body, {
      from: (at) => `places[0] = first; places[1] = ${at} - first; return true;`,
      mayBegin: () => true,
    });
    if (isAnchored) return whole.from("first");
    const hopeless = Uint8Array.from(BYTES, (it) => Number(!whole.mayBegin(it)));
    const code = `${skipping(hopeless, "first")} ${whole.from("first")} ${this.#pastLeadingRun(body)}`;
    return whole.mayBegin(WIDE) ? code + this.#pastCharacter(mayBeEmpty(body)) : code;
  }

  #alternatives(body: Alternatives, given: Rest): Rest {
    const rest = body.length > 1 ? this.#called(given) : given;
    return either(body.map((terms) => terms.reduceRight((it, term) => this.#term(term, it), rest)));
  }

  onlyClass([terms, other]: Alternatives): ByteClass | undefined {
    const { atom, min, max, isLazy } = (!other && terms!.length === 1 && terms![0]) || {};
    if (atom?.kind !== "character" || min !== 1 || isLazy || (max !== 1 && max !== Infinity))
      return;
    return { ranges: rangesOf(this.#tableOf(atom.source)), isRun: max > 1 };
  }

  /** If `\w+=` fails at the start of a word, it fails within that word too. */
  #pastLeadingRun([terms, other]: Alternatives): string {
    const { atom, min, max } = (!other && terms![0]) || {};
    if (atom?.kind === "group" && min === 1 && max === 1) return this.#pastLeadingRun(atom.body);
    if (atom?.kind !== "character" || max !== Infinity) return "";
    const ascii = `while (first < end && ${this.#test(atom.source, "first")}) first++;`;
    if (!this.#tableOf(atom.source)[WIDE]) return ascii;
    return `${ascii} first = ${this.#wide(atom.source)}.past(bytes, first, end); ${givingUp("first")}`;
  }

  /** The next attempt begins at the next character. */
  #pastCharacter(isEmptyAllowed: boolean): string {
    const all = this.#wide(["[]", ...this.#tables.keys()].join("|"));
    return `first = ${all}.lastByte(bytes, first, end, ${isEmptyAllowed}); ${givingUp("first")}`;
  }

  /** The same as a function, for what several branches go on with. */
  #called(rest: Rest, name = this.#newName()): Rest {
    const code = rest.from("at");
    this.functions.push(`function ${name}(${PARAMETERS}, first, at) { ${code} return false; }`);
    const begins = BYTES.map(rest.mayBegin);
    return { from: calling(name), mayBegin: (byte) => begins[byte]! };
  }

  #term(term: Term, rest: Rest): Rest {
    const { atom } = term;
    if (atom.kind === "lookaround" || ++this.#terms > TERMS_MAX) throw UNSUPPORTED;
    if (atom.kind === "group") return this.#repeated(atom, term, rest);
    if (atom.kind === "character") return this.#run(atom.source, term, rest);
    return {
      from: (at) => `if (${this.#assertion(atom.source, at)}) { ${rest.from(at)} }`,
      mayBegin: (byte) => atom.source !== "$" && rest.mayBegin(byte),
    };
  }

  #assertion(source: string, at: string): string {
    this.hasAssertion = true;
    if (source === "^" || source === "$") return `${at} === ${source === "^" ? "start" : "end"}`;
    if (this.#tableOf("\\w")[WIDE]) throw UNSUPPORTED;
    const left = `${at} > start && ${this.#test("\\w", `${at} - 1`)}`;
    const right = `${at} < end && ${this.#test("\\w", at)}`;
    return `(${left}) ${source === "\\b" ? "!==" : "==="} (${right})`;
  }

  #run(source: string, term: Term, rest: Rest): Rest {
    const [table, { min, max }] = [this.#tableOf(source), term];
    const isPossessive = min === max || !BYTES.some((it) => table[it] && rest.mayBegin(it));
    const isLazy = term.isLazy && !isPossessive;
    const skipped = isLazy ? table.map((it, byte) => (rest.mayBegin(byte) ? 0 : it)) : table;
    const facts = { min, max, isLazy, isPossessive, mayPrecedeWide: rest.mayBegin(WIDE) };
    const from = (at: string): string => {
      const to = this.#newName();
      const [test, skip] = [this.#test(source, to), max === Infinity ? skipping(skipped, to) : ""];
      const run = { ...facts, at, to, test, skip, rest: rest.from(to) };
      return table[WIDE] ? wideRun(run, this.#wide(source)) : narrowRun(run);
    };
    return { from, mayBegin: (byte) => table[byte] === 1 || (min === 0 && rest.mayBegin(byte)) };
  }

  #repeated(group: Group, term: Term, given: Rest): Rest {
    const { min, max, isLazy } = term;
    if (max === 0) return given;
    const others = (rest: Rest) =>
      max === 1 ? rest : this.#term({ ...term, min: Math.max(0, min - 1), max: max - 1 }, rest);
    if (min > 0) return this.#group(group, others(given));
    if (mayBeEmpty(group.body)) throw UNSUPPORTED;
    const [rest, name] = [this.#called(given), this.#newName()];
    this.isRecursive ||= max === Infinity;
    const again = max === Infinity ? { from: calling(name), mayBegin: () => true } : others(rest);
    const turn = this.#group(group, again);
    return this.#called(either(isLazy ? [rest, turn] : [turn, rest]), name);
  }

  /** One turn of it, which forgets the captures of the one before. */
  #group({ body, isCapturing, captures }: Group, rest: Rest): Rest {
    const [start, length] = [`places[${2 * captures[0]!}]`, `places[${2 * captures[0]! + 1}]`];
    const closing = (at: string) => this.#with([[length, `${at} - ${start}`]], rest.from(at));
    const inner = this.#alternatives(body, isCapturing ? { ...rest, from: closing } : rest);
    const cleared = captures
      .slice(Number(isCapturing))
      .map((it) => [`places[${2 * it + 1}]`, "-1"]);
    return {
      ...inner,
      from: (at) => this.#with(isCapturing ? [[start, at], ...cleared] : cleared, inner.from(at)),
    };
  }

  /** Assigns these values, and undoes that if `code` falls through. */
  #with(assignments: readonly (readonly string[])[], code: string): string {
    return assignments.reduce((inner, [target, value]) => {
      const old = this.#newName();
      return `const ${old} = ${target}; ${target} = ${value}; ${inner} ${target} = ${old};`;
    }, code);
  }

  /** False for any byte beyond ASCII. */
  #test(source: string, at: string): string {
    const ascii = this.#tableOf(source).subarray(0, WIDE);
    if (ascii.includes(1) && ascii.indexOf(1) === ascii.lastIndexOf(1))
      return `bytes.getUint8(${at}) === ${ascii.indexOf(1)}`;
    const make = () => Uint8Array.of(...ascii, ...new Uint8Array(WIDE));
    return `${this.#constant("table", source, make)}[bytes.getUint8(${at})] === 1`;
  }

  #wide(source: string): string {
    const make = () => new WideClass(this.#tableOf(source), source, this.#flags);
    return this.#constant("wide", source, make);
  }

  #constant(kind: string, source: string, make: () => unknown): string {
    this.#tableOf(source);
    const name = `${kind}${[...this.#tables.keys()].indexOf(source)}`;
    if (!this.constants.has(name)) this.constants.set(name, make());
    return name;
  }

  /** 1 for each of `BYTES` that this character or class may match. */
  #tableOf(source: string): Uint8Array {
    if (!this.#tables.has(source)) {
      const pattern = new RegExp(source, this.#flags);
      const has = (byte: number) =>
        byte === WIDE ? mayBeWide(source, this.#flags) : pattern.test(String.fromCharCode(byte));
      this.#tables.set(
        source,
        Uint8Array.from(BYTES, (it) => Number(has(it))),
      );
    }
    return this.#tables.get(source)!;
  }

  #newName(): string {
    return `t${this.#names++}`;
  }
}

/**
 * Moves past the widest ranges of a class, four bytes at a time. A byte of ASCII plus `128 - limit`
 * has its highest bit set if it is at least the limit, and carries nothing into the next. Any other
 * byte ends the move.
 */
function skipping(table: Uint8Array, at: string): string {
  const ranges = rangesOf(table).sort((a, b) => b[1] - b[0] - (a[1] - a[0]));
  const atLeast = (limit: number) => `(word + ${((128 - limit) * 0x01010101) | 0} | 0)`;
  const within = ranges
    .slice(0, SKIPPED_RANGES_MAX)
    .map(([first, end]) => `${atLeast(first)} & ~${atLeast(end)}`);
  return `while (${at} < end - 3) {
    const word = bytes.getInt32(${at}, true), others = (word | ~(${[0, ...within].join(" | ")})) & 0x80808080;
    if (others !== 0) { ${at} += (31 - Math.clz32(others & (0 - others | 0))) >> 3; break; }
    ${at} += 4;
  }`;
}

function rangesOf(table: Uint8Array): ByteRange[] {
  return Array.from(table.subarray(0, WIDE).join("").matchAll(/1+/g), (it) => [
    it.index,
    it.index + it[0].length,
  ]);
}

function calling(name: string): Rest["from"] {
  return (at) => `if (${name}(${PARAMETERS}, first, ${at})) return true;`;
}

function either(all: readonly Rest[]): Rest {
  return {
    from: (at) => all.map((it) => it.from(at)).join("\n"),
    mayBegin: (byte) => all.some((it) => it.mayBegin(byte)),
  };
}

export function mayBeEmpty(body: Alternatives): boolean {
  const isOptional = ({ atom, min }: Term) =>
    min === 0 || (atom.kind === "group" ? mayBeEmpty(atom.body) : atom.kind !== "character");
  return body.some((terms) => terms.every(isOptional));
}
