/**
 * Finds what is wrong with a text that `JSON.parse` refused. The messages of `JSON.parse` differ
 * between versions of Node, and often do not say where the fault is.
 */

/** What is wrong, and in which column, from 1. */
export interface JsonFault {
  readonly column: number;
  readonly what: string;
}

const LITERAL = /true|false|null/y;
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const ESCAPE = /\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/y;
const WHITE_SPACE = /[ \t\n\r]*/y;

/** Finds the first character that is not valid JSON, and what was expected there. */
export function jsonFault(text: string): JsonFault {
  const scan = new JsonScan(text);
  const what = scan.document();
  return { column: scan.at + 1, what };
}

/**
 * Parses the text up to the first fault. It keeps open arrays and objects in a list instead of
 * using recursion, so deep nesting cannot overflow the stack.
 */
class JsonScan {
  at = 0;
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  /** Parses the whole text; returns what is wrong at `at`. */
  document(): string {
    const open: ("[" | "{")[] = [];
    for (;;) {
      // A value is expected here.
      this.#take(WHITE_SPACE);
      const first = this.#text[this.at];
      if (first === "[" || first === "{") {
        this.at++;
        this.#take(WHITE_SPACE);
        if (this.#text[this.at] !== (first === "[" ? "]" : "}")) {
          open.push(first);
          const fault = first === "{" ? this.#name() : undefined;
          if (fault !== undefined) return fault;
          continue;
        }
        this.at++;
      } else if (first === '"') {
        const fault = this.#string();
        if (fault !== undefined) return fault;
      } else if (!this.#take(LITERAL) && !this.#take(NUMBER)) {
        return this.#instead("a value was expected");
      }
      // A value has ended, and perhaps the array or object that holds it.
      const fault = this.#afterValue(open);
      if (fault !== undefined) return fault;
    }
  }

  /**
   * Moves to the place where the next value is expected; returns what is wrong if there is none.
   */
  #afterValue(open: ("[" | "{")[]): string | undefined {
    for (;;) {
      this.#take(WHITE_SPACE);
      const holder = open.at(-1);
      if (holder === undefined) {
        return this.at === this.#text.length ? "it is nested too deeply" : "more follows its end";
      }
      const next = this.#text[this.at];
      if (next === ",") {
        this.at++;
        this.#take(WHITE_SPACE);
        return holder === "{" ? this.#name() : undefined;
      }
      if (next !== (holder === "[" ? "]" : "}")) {
        return this.#instead(`"," or "${holder === "[" ? "]" : "}"}" was expected`);
      }
      this.at++;
      open.pop();
    }
  }

  /** Parses the name of a property and its colon. */
  #name(): string | undefined {
    if (this.#text[this.at] !== '"') return this.#instead("a name in double quotes was expected");
    const fault = this.#string();
    if (fault !== undefined) return fault;
    this.#take(WHITE_SPACE);
    if (this.#text[this.at] !== ":") return this.#instead('":" was expected');
    this.at++;
    return undefined;
  }

  /** Parses a string with its quotes. */
  #string(): string | undefined {
    for (this.at++; ;) {
      const next = this.#text[this.at];
      if (next === undefined) return "the line ends within a string";
      if (next === "\\") {
        if (!this.#take(ESCAPE)) return "an invalid escape sequence";
      } else if (next < " ") {
        return "a control character within a string";
      } else {
        this.at++;
        if (next === '"') return undefined;
      }
    }
  }

  /** Moves past the text that the pattern matches here; false if it does not match. */
  #take(pattern: RegExp): boolean {
    pattern.lastIndex = this.at;
    const taken = pattern.exec(this.#text);
    if (taken === null) return false;
    this.at = pattern.lastIndex;
    return true;
  }

  /** Says what was expected here, and whether the text ends instead. */
  #instead(expected: string): string {
    return this.at === this.#text.length ? `the line ends where ${expected}` : expected;
  }
}
