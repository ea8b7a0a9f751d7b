/**
 * Parses the structure of a regular expression. What a single character of it matches is left to
 * `RegExp`, which has also shown the source to be valid.
 */

export type Alternatives = readonly (readonly Term[])[];

export interface Term {
  readonly atom: Atom;
  readonly min: number;
  readonly max: number;
  readonly isLazy: boolean;
}

export type Atom =
  /** `source` is a pattern of its own. `literal` is set unless it is a class. */
  | { readonly kind: "character"; readonly source: string; readonly literal?: string }
  /** `^`, `$`, `\b` or `\B`. */
  | { readonly kind: "assertion"; readonly source: string }
  | { readonly kind: "lookaround" }
  | Group;

export interface Group {
  readonly kind: "group";
  readonly body: Alternatives;
  readonly isCapturing: boolean;
  /** The numbers of the captures within it, its own first. */
  readonly captures: readonly number[];
}

export interface PatternSyntax {
  readonly body: Alternatives;
  /** For each capture, from the whole match on. */
  readonly names: readonly (string | undefined)[];
}

const CONTROLS: Readonly<Record<string, string>> = { t: "\t", n: "\n", r: "\r", f: "\f", v: "\v" };

/** Undefined if it has a back reference, a modifier, or an escape such as `\u` outside a class. */
export function syntaxOf({ source, flags }: RegExp): PatternSyntax | undefined {
  return new PatternReader(source, flags).read();
}

class PatternReader {
  #at = 0;
  #isUnderstood = true;
  readonly #names: (string | undefined)[] = [undefined];
  readonly #source: string;
  /** Whether the pattern has the flag `u` or `v`. */
  readonly #isUnicode: boolean;
  /** Whether the pattern has the flag `v`. Its character classes may contain other classes. */
  readonly #hasSets: boolean;

  constructor(source: string, flags: string) {
    this.#source = source;
    this.#isUnicode = /[uv]/.test(flags);
    this.#hasSets = flags.includes("v");
  }

  read(): PatternSyntax | undefined {
    const body = this.#alternatives();
    return this.#isUnderstood ? { body, names: this.#names } : undefined;
  }

  /** Up to a ")" or the end. */
  #alternatives(): Alternatives {
    const all: Term[][] = [[]];
    while (this.#isUnderstood && (this.#source[this.#at] ?? ")") !== ")") {
      if (this.#take(/\|/y)) {
        all.push([]);
        continue;
      }
      const atom = this.#atom();
      if (atom) all.at(-1)!.push(this.#quantified(atom));
      else this.#isUnderstood = false;
    }
    return all;
  }

  #atom(): Atom | undefined {
    if (this.#source[this.#at] === "(") return this.#group();
    if (this.#source[this.#at] === "[") return { kind: "character", source: this.#class() };
    const assertion = this.#take(/[$^]|\\[bB]/y);
    if (assertion) return { kind: "assertion", source: assertion[0] };
    const set = this.#take(/\.|\\[dws]/iy) ?? (this.#isUnicode && this.#take(/\\p\{[^}]*\}/iy));
    if (set) return { kind: "character", source: set[0] };
    const [source, escaped] =
      this.#take(/\\([tnrfv]|[^\dA-Za-z])/y) ??
      this.#take(this.#isUnicode ? /[^\\]/uy : /[^\\]/y) ??
      [];
    if (source === undefined) return undefined;
    return {
      kind: "character",
      source,
      literal: escaped ? (CONTROLS[escaped] ?? escaped) : source,
    };
  }

  #group(): Atom | undefined {
    const [open, name] = this.#take(/\((?!\?)|\(\?(?::|<?[=!]|<([^>\\]*)>)/y) ?? [];
    if (open === undefined) return undefined;
    const [first, isCapturing] = [this.#names.length, open === "(" || name !== undefined];
    if (isCapturing) this.#names.push(name);
    const body = this.#alternatives();
    this.#take(/\)/y);
    if (/[=!]$/.test(open)) return { kind: "lookaround" };
    return { kind: "group", body, isCapturing, captures: [...this.#names.keys()].slice(first) };
  }

  #class(): string {
    const start = this.#at;
    let depth = 0;
    do {
      const char = this.#source[this.#at];
      if (char === "[" && (depth === 0 || this.#hasSets)) depth++;
      if (char === "]") depth--;
      this.#at += char === "\\" ? 2 : 1;
    } while (depth > 0);
    return this.#source.slice(start, this.#at);
  }

  #quantified(atom: Atom): Term {
    const [, sign, from = "1", to = from, lazy] =
      this.#take(/(?:([*+?])|\{(\d+)(?:,(\d*))?\})(\?)?/y) ?? [];
    const min = sign ? Number(sign === "+") : Number(from);
    const max = sign === "*" || sign === "+" || to === "" ? Infinity : Number(to);
    return { atom, min, max, isLazy: lazy !== undefined };
  }

  /** Moves past the text that `sticky` matches here. */
  #take(sticky: RegExp): RegExpExecArray | null {
    sticky.lastIndex = this.#at;
    const found = sticky.exec(this.#source);
    if (found) this.#at = sticky.lastIndex;
    return found;
  }
}
