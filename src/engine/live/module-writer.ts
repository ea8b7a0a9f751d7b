/** Collects the statements of a generated module, its names, and its source map. */

import { pathToFileURL } from "node:url";
import { encode, type SourceMapSegment } from "@jridgewell/sourcemap-codec";
import type { SourceLocation } from "../bundle/source-map.ts";

/** Says why a job cannot be copied. The message continues "because ...". */
export class NotCopyable extends Error {
  location: SourceLocation | undefined;
}

/** In the code, the index of a location or of deferred code stands between two of these. */
export const MARK = "\0";
/** Ends the names that are made up here. */
export const SUFFIX = "$_$";

export class ModuleWriter {
  readonly #head: string[] = [];
  readonly #imports = new Map<string, string>();
  readonly #names = new Set<string>();
  readonly #marks: (SourceLocation | (() => string))[] = [];
  readonly #top: string[] = [];
  /** The top level, or the body of a callback. */
  #block = this.#top;

  /** An unused name: `wanted` itself if possible, because messages and stacks show it. */
  name(wanted?: string): string {
    const isFree =
      wanted !== undefined &&
      !this.#names.has(wanted) &&
      !(wanted in globalThis) &&
      !/^(require|module|exports)$/.test(wanted);
    const name = isFree ? wanted : `${wanted ?? "value"}${SUFFIX}${this.#names.size}`;
    this.#names.add(name);
    return name;
  }

  imported(module: string, exported: string): string {
    const key = `${module} ${exported}`;
    if (!this.#imports.has(key)) {
      const name = this.name(module === "sheaf" ? exported : undefined);
      this.#imports.set(key, name);
      this.first(`import { ${exported} as ${name} } from ${JSON.stringify(module)};`);
    }
    return this.#imports.get(key)!;
  }

  /** Adds a statement that runs before those of `add` and `declare`. */
  first(statement: string): void {
    this.#head.push(statement);
  }

  add(statement: string): void {
    this.#block.push(statement);
  }

  /** Declares a name here, although `expression` may add statements that refer to it. */
  declareAhead(name: string, expression: () => string): string {
    const block = this.#block;
    const index = block.push("") - 1;
    if (block !== this.#top) this.first(`let ${name};`);
    block[index] = `${block === this.#top ? "const " : ""}${name} = ${expression()};`;
    return name;
  }

  declare(wanted: string | undefined, expression: string): string {
    return this.declareAhead(this.name(wanted), () => expression);
  }

  /** The body of a function that is called exactly once. Later code may use its names. */
  body(result: () => string): string {
    const outer = this.#block;
    const inner: string[] = [];
    this.#block = inner;
    inner.push(`return ${result()};`);
    this.#block = outer;
    return `{\n${inner.join("\n")}\n}`;
  }

  variable(stem: string): string {
    const name = this.name(stem + SUFFIX);
    this.first(`let ${name};`);
    return name;
  }

  /** Stands for code of one line that is known only at the end. */
  deferred(code: () => string): string {
    return `${MARK}${this.#marks.push(code) - 1}${MARK}`;
  }

  /** Maps the code that follows the returned string to a place in the user's source. */
  mark(location: SourceLocation | undefined): string {
    return location === undefined ? "" : `${MARK}${this.#marks.push(location) - 1}${MARK}`;
  }

  finish(textOf: (file: string) => string | undefined): string {
    const files = [...new Set(this.#marks.flatMap((mark) => ("file" in mark ? mark.file : [])))];
    const mappings: SourceMapSegment[][] = [];
    const lines = [...this.#head, ...this.#top]
      .join("\n")
      .split("\n")
      .map((marked) => {
        const segments: SourceMapSegment[] = [];
        let code = "";
        for (const [index, piece] of marked.split(MARK).entries()) {
          const at = index % 2 === 1 ? this.#marks[Number(piece)] : undefined;
          if (at === undefined) code += piece;
          else if (typeof at === "function") code += at();
          else segments.push([code.length, files.indexOf(at.file), at.line - 1, at.column - 1]);
        }
        mappings.push(segments);
        return code;
      });
    const map = JSON.stringify({
      version: 3,
      sources: files.map((file) => pathToFileURL(file).href),
      sourcesContent: files.map((file) => textOf(file) ?? ""),
      names: [],
      mappings: encode(mappings),
    });
    const url = `data:application/json;base64,${Buffer.from(map).toString("base64")}`;
    return `${lines.join("\n")}\n//# ${"sourceMappingURL"}=${url}\n`;
  }
}
