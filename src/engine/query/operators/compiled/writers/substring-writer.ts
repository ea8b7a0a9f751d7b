/**
 * Writes the code that finds the bytes of cuts (`substrings/find-cuts.ts`), for `column-writer.ts`.
 * A cut becomes a string only where one is needed, and a list of them is never made.
 */

import type { TextColumn } from "../../../../../api/batch.ts";
import { noteFastPath } from "../../../../../base/fast-paths.ts";
import {
  constant,
  type Expression,
  type ExpressionOf,
  operator,
  resultOf,
  stepsOf,
} from "../../../expressions/expression.ts";
import type { StateStore } from "../../../expressions/loops.ts";
import { type Loop, partsOf } from "../../../expressions/loops.ts";
import { TextBytes } from "../../batches/text-bytes.ts";
import { RecentTexts } from "../../encoding/recent-texts.ts";
import { ownerOf, type Slot } from "../layout.ts";
import { isChoice } from "../substrings/cut-states.ts";
import { Captures, NEAR_BYTES, Range, Stripper } from "../substrings/cutters.ts";
import { type Cut, Cuts, resultItemOf } from "../substrings/find-cuts.ts";
import {
  joinParts,
  KeptParts,
  Matches,
  Parts,
  PartsByPattern,
  PartsByText,
} from "../substrings/list-cutters.ts";
import type { Bound } from "./cell-writer.ts";
import { FieldWriter } from "./field-writer.ts";
import { type Dependency, dependenciesOf, objectsOfRows } from "./memos.ts";

/** Short substrings are mostly labels, which V8 hashes only once if they are the same string. */
const LABEL_BYTES_MAX = 12;

/** The names of a text's start and length in bytes, or those of a list's cutter and length. */
type Found = readonly [start: string, length: string];

export class SubstringWriter extends FieldWriter {
  protected readonly dependencies: ReadonlyMap<Expression, Dependency>;
  protected readonly objectsOfRows: ReadonlySet<Expression>;
  readonly #cuts: Cuts;
  /** The name of the cutter for each call. */
  readonly #cutters = new Map<string, string>();

  constructor(bound: Bound) {
    super(bound);
    this.dependencies = dependenciesOf(bound.e, bound.input);
    this.objectsOfRows = objectsOfRows(bound, this.dependencies);
    this.#cuts = new Cuts(bound, (e) => this.dependencies.has(e) && !this.objectsOfRows.has(e));
  }

  override get mayTakeLong(): boolean {
    return (
      super.mayTakeLong ||
      this.constants.some((it) => it instanceof Captures || it instanceof Parts)
    );
  }

  protected isCut(e: Expression): boolean {
    return this.#cuts.get(e) !== undefined;
  }

  protected override slot(e: Expression): Slot | undefined {
    return this.#cuts.get(e)?.slot ?? super.slot(e);
  }

  /** The name of the `TextBytes` that has a text. */
  protected textBytes(e: Expression): string {
    return this.cell<TextColumn>(e, "text", (it) => new TextBytes(it.bytes));
  }

  protected override indexOf(e: Expression): number | undefined {
    const cut = this.#cuts.get(e);
    return (cut?.kind === "item" && cut.index) || super.indexOf(e);
  }

  protected override isOrphan(e: Expression): string {
    return this.#found(e) ? "false" : super.isOrphan(e);
  }

  protected override start(e: Expression): string {
    if (!this.#cuts.get(e)?.slot.item) return this.#found(e)?.[0] ?? super.start(e);
    const source = this.#cuts.sourceOf(e);
    return this.#cuts.get(source)!.kind === "item" ? super.start(source) : "0";
  }

  protected override length(e: Expression): string {
    return this.#found(e)?.[1] ?? super.length(e);
  }

  protected override places(e: Expression): string {
    const cut = this.#cuts.get(e);
    return cut ? `${this.#cutterOf(cut.of)}.places` : super.places(e);
  }

  #cutterOf(list: Expression): string {
    return this.#found(list)?.[0] ?? `${this.#cutterOf(this.#cuts.get(list)!.of)}.captures`;
  }

  /** The arguments that stand for the parts of a list. */
  #parts(list: Expression): string {
    return `${this.#cutterOf(list)}.places, ${this.start(list)}, ${this.length(list)}`;
  }

  protected override write(e: Expression): string {
    const separator = this.#cuts.separatorOf(e);
    if (separator === undefined) return super.write(e);
    const [list, join] = [ownerOf(e), this.constant(joinParts)];
    this.require(list);
    const args = [this.textBytes(list), this.#parts(list), this.constant(separator)];
    return this.variable(`${join}(${args})`);
  }

  /** For a `map` or a `filter` that gives cuts. `add` gets the start and the length of each. */
  protected eachPart(e: Loop, add: (range: string) => string): void {
    const [part, { body }] = [resultItemOf(e), partsOf(e)];
    this.repeat(e, this.turns(e), () => {
      for (const step of stepsOf(body)) this.step(step);
      if (e.name === "filter") this.line(`if (!${this.truth(resultOf(body))}) continue;`);
      this.line(add(`${this.start(part)}, ${this.length(part)}`));
    });
  }

  protected override storeOf(state: Expression): StateStore {
    const cut = this.#cuts.get(state);
    if (cut === undefined) return super.storeOf(state);
    noteFastPath("substring states", 1);
    return { key: cut, write: (e) => this.#chosen(e) };
  }

  /** For a value of a state that is a cut (`cut-states.ts`). */
  #chosen(whole: Expression): Found {
    for (const step of stepsOf(whole)) this.step(step);
    const e = resultOf(whole);
    if (e.kind === "constant") return ["0", e.value === "" ? "0" : "-1"];
    if (!isChoice(e)) return [this.start(e), this.length(e)];
    const { name, args } = e as ExpressionOf<"operator">;
    const first = name === "?:" ? undefined : this.#chosen(args[0]!);
    const test = first
      ? this.variable(`${first[1]} ${name === "??" ? ">=" : ">"} 0`)
      : this.truth(args[0]!);
    const [start, length] = [this.variable(), this.variable()];
    const assign = (it: Found) => this.line(`${start} = ${it[0]}; ${length} = ${it[1]};`);
    this.block(`if (${test})`, test, () => assign(first ?? this.#chosen(args[1]!)));
    this.block("else", `!${test}`, () => assign(this.#chosen(args.at(-1)!)));
    return [start, length];
  }

  protected override at(e: Expression): string {
    if (!this.isCut(e)) return super.at(e);
    const [text, start, length] = [this.textBytes(e), this.start(e), this.length(e)];
    const recent = this.#cutter(`read ${start} ${length}`, () => new RecentTexts());
    const label = `${recent}.read(${text}.bytes, ${start}, ${start} + ${length})`;
    return `(${length} >>> 0 <= ${LABEL_BYTES_MAX} ? ${label} : ${text}.read(${start}, ${length}))`;
  }

  /** For `match && value` and `match === null`. */
  protected ofMatch({ name, args: [match, other] }: ExpressionOf<"operator">): string | undefined {
    if (this.#cuts.get(match!)?.kind !== "match") return undefined;
    if (name === "&&") return this.value(operator("?:", match!, other!, constant(null)));
    if (name === "===") return this.isMissing(match!);
    return name === "!==" ? this.truth(match!) : undefined;
  }

  /** `pattern.test(text)`, for one that has a `byteMatcher`. */
  protected matches(pattern: RegExp, text: Expression): string {
    const cutter = this.constant(new Captures(pattern, this.bound.stopCutting!));
    return this.variable(`${cutter}.test(${this.bytes(text, this.textBytes(text))})`);
  }

  /** Undefined for a column, and for an item, which is read as one of a column is. */
  #found(e: Expression): Found | undefined {
    const cut = this.#cuts.get(e);
    if (cut === undefined || cut.kind === "item") return undefined;
    return this.once(cut, () => this.#find(e, cut).join()).split(",") as [string, string];
  }

  #find(e: Expression, cut: Exclude<Cut, { kind: "item" }>): Found {
    const [{ of }, stop] = [cut, this.bound.stopCutting!];
    noteFastPath("substrings", 1);
    if (cut.kind === "state") {
      const last = `${this.value(ownerOf(e))}[${(e as ExpressionOf<"field">).name}]`;
      return [this.variable(`${last}[0]`), this.variable(`${last}[1]`)];
    }
    if (e.kind === "field" ? !e.isOptional : e.kind === "call" && e.name !== "exec")
      this.require(of);
    switch (cut.kind) {
      case "match":
        return this.#list(of, `${cut.pattern}`, () => new Captures(cut.pattern, stop));
      case "split": {
        const [count, by] = [Math.min(cut.limit, this.#cuts.partsRead(e)), cut.separator];
        return this.#list(of, `${count} ${typeof by} ${by}`, () =>
          typeof by === "string"
            ? new PartsByText(by, count, stop)
            : new PartsByPattern(by, count, stop),
        );
      }
      case "groups":
        return [this.#cutterOf(of), this.length(this.#cuts.sourceOf(e))];
      case "matches": {
        const { pattern, hasCaptures } = cut;
        const by = `${hasCaptures} ${this.constant(pattern)}`;
        return this.#list(of, by, () => new Matches(pattern, hasCaptures, stop));
      }
      case "slice": {
        const kept = this.constant(new KeptParts());
        return [kept, this.variable(`${kept}.slice(${this.#parts(of)}, ${cut.bounds})`)];
      }
      case "kept": {
        const [kept, count] = [this.constant(new KeptParts()), this.variable("0")];
        this.eachPart(cut.loop, (range) => `${kept}.set(${count}++, ${range});`);
        return [kept, count];
      }
      case "rejoined": {
        const [places, count] = [`${this.#cutterOf(of)}.places`, this.length(of)];
        const start = this.variable(`${count} > 0 ? ${places}[0] : 0`);
        const end = `${places}[2 * ${count} - 2] + ${places}[2 * ${count} - 1]`;
        return [start, this.variable(`${count} > 0 ? ${end} - ${start} : 0`)];
      }
      case "orEmpty": {
        const start = cut.slot.item ? this.#cutterOf(of) : this.start(of);
        return [start, this.shared(`Math.max(0, ${this.length(of)})`)];
      }
      case "character": {
        const bounds = cut.index === -1 ? [-1] : [cut.index, cut.index + 1];
        const [start, length] = this.#range(of, "slice", bounds.map(constant));
        if (e.kind === "call" && e.name === "charAt") return [start, length];
        return [start, this.shared(`${length} || -1`)];
      }
      case "stripped": {
        const stripper = this.constant(new Stripper(cut.pattern, stop));
        const length = this.variable(`${stripper}.strip(${this.bytes(of, this.textBytes(of))})`);
        return [this.variable(`${stripper}.start`), length];
      }
      case "range":
        return this.#range(of, cut.call.name, cut.call.args.slice(1));
    }
  }

  #list(text: Expression, by: string, make: () => Captures | Parts): Found {
    const bytes = this.bytes(text, this.textBytes(text));
    const cutter = this.#cutter(`${bytes} ${by}`, make);
    return [cutter, this.shared(`${cutter}.find(${bytes})`)];
  }

  #range(text: Expression, method: string, args: readonly Expression[]): Found {
    const call = `${method}(${[this.bytes(text, this.textBytes(text)), ...args.map((it) => this.value(it))]})`;
    const cutter = this.#cutter(call, () => new Range(this.bound.stopCutting!));
    const [isPlain, start, length] = this.#asciiRange(text, method, args) ?? ["false", "0", "0"];
    const found = this.shared(
      `${isPlain} ? ${length} : ${this.length(text)} > 0 ? ${cutter}.${call} : 0`,
    );
    return [this.shared(`${isPlain} ? ${start} : ${found} > 0 ? ${cutter}.start : 0`), found];
  }

  /** For constant bounds near one end: the test that they count bytes, and the range if so. */
  #asciiRange(
    text: Expression,
    method: string,
    args: readonly Expression[],
  ): [test: string, ...Found] | undefined {
    const bounds = args.map((it) => (it.kind === "constant" ? it.value : undefined));
    const [from, to] = bounds as [number?, number?];
    if (method === "trim" || from === undefined || !bounds.every(Number.isInteger))
      return undefined;
    const reach = from < 0 ? -from : (to ?? from);
    const isForward =
      from >= 0
        ? from <= reach
        : method === "slice" && (to === undefined || (to < 0 && from <= to));
    if (!isForward || reach > NEAR_BYTES) return undefined;
    const [start, length] = [this.start(text), this.length(text)];
    const first = from < 0 ? `${start} + ${length} - ${reach}` : start;
    const test = this.shared(
      `${length} >= ${reach} && ${this.textBytes(text)}.isAscii(${first}, ${first} + ${reach})`,
    );
    if (from < 0) return [test, first, `${(to ?? 0) - from}`];
    return [test, `${start} + ${from}`, `${to ?? length} - ${from}`];
  }

  #cutter(call: string, make: () => object): string {
    if (!this.#cutters.has(call)) this.#cutters.set(call, this.constant(make()));
    return this.#cutters.get(call)!;
  }
}
