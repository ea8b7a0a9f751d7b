/** Writes the code that asks the memos of `memos.ts` and `substrings/cut-memos.ts`, and fills them. */

import type { TextColumn } from "../../../../../api/batch.ts";
import { DAY_MS } from "../../../../../types/times.ts";
import { call, type Expression } from "../../../expressions/expression.ts";
import { BOOLEAN, isPrimitive, NUMBER, type ValueType } from "../../../expressions/value-type.ts";
import { isSame, pathOf } from "../../../expressions/walk.ts";
import type { Slot } from "../layout.ts";
import { COLUMNS_MAX, parsedPaths } from "../parsed-texts.ts";
import { KeptStrings } from "../runtime/kept-strings.ts";
import { CutMemos, parsedCuts } from "../substrings/cut-memos.ts";
import { BLAME } from "./cell-writer.ts";
import { type Dependency, EntryMemo, PERIODS, PeriodMemo, TICK_MS } from "./memos.ts";
import { SearchWriter } from "./search-writer.ts";

export class MemoWriter extends SearchWriter {
  readonly #truths = new Map<Expression, Expression>();
  readonly #kept = { bytes: 0 };
  readonly #hashedPaths = parsedPaths(this.bound.e);
  readonly #parsedCuts = parsedCuts(this.bound.e, (e) => this.#slotOfCut(e));
  readonly #cutMemos: (readonly [cut: Expression, CutMemos])[] = [];
  /** Set while the code for a result that no memo has is written. */
  #isMiss = false;

  /** A new date that follows from a day, such as the first of its month, is made once a day. */
  protected override hasTime(e: Expression): boolean {
    return super.hasTime(e) || (e.kind === "call" && e.name === "new Date" && this.hasMemo(e));
  }

  protected override time(e: Expression): string {
    const dependency = this.dependencies.get(e);
    return dependency
      ? this.once(dependency, () => this.byMemo(call("getTime", e), NUMBER, dependency))
      : super.time(e);
  }

  protected hasMemo(e: Expression): boolean {
    return this.dependencies.has(e);
  }

  /** The code of the entry, or the period, on which alone `e` depends. */
  keyOf(e: Expression): string | undefined {
    const dependency = this.dependencies.get(e);
    return dependency && this.#keyOf(dependency);
  }

  #keyOf({ key, path, zone }: Dependency): string {
    if (key === "entry") return this.code(path);
    const time = this.wallTime(path, zone);
    const period = this.shared(`Math.floor(${time} / ${key || DAY_MS})`);
    return key > 0
      ? period
      : this.shared(`${period} + ((${time} - ${period} * ${DAY_MS}) / ${TICK_MS} | 0)`);
  }

  /** Whether it is an object that follows from an entry, and that no row needs. */
  protected isOnlyTested(e: Expression): boolean {
    const isOfEntry = this.dependencies.get(e)?.key === "entry";
    return isOfEntry && !isPrimitive(this.type(e)) && !this.isCut(e) && !this.objectsOfRows.has(e);
  }

  protected truthByMemo(e: Expression): string {
    const truth = this.#truths.getOrInsert(e, call("Boolean", e));
    return this.once(truth, () => this.byMemo(truth, BOOLEAN, this.dependencies.get(e)!));
  }

  /** Undefined unless `e` parses one cut. `write` writes it for the cuts that are new. */
  protected byCut(e: Expression, write: () => string): string | undefined {
    const cut = this.#isMiss || !isPrimitive(this.type(e)) ? undefined : this.#parsedCuts.get(e);
    const memos = cut && this.#memosOf(cut);
    if (!cut || !memos) return undefined;
    const [name, results] = [this.constant(memos), this.constant(memos.newResults())];
    const code = this.shared(`${name}.codeOf(${this.bytes(cut)})`);
    const result = this.variable(`${results}[${code}]`);
    this.#isMiss = true;
    this.block(`if (${result} === ${name})`, this.newName(), () =>
      this.line(`${result} = ${name}.keep(${results}, ${code}, ${write()});`),
    );
    this.#isMiss = false;
    return result;
  }

  /** A column counts as a cut if no dictionary is tried for it. */
  #slotOfCut(e: Expression): Slot | undefined {
    const [slot, path] = [this.slot(e), pathOf(e)];
    if (path === undefined) return this.isCut(e) ? slot : undefined;
    const isPlain = slot?.kind === "text" && slot.dictionary === undefined;
    return isPlain && !this.#hashedPaths.includes(JSON.stringify(path)) ? slot : undefined;
  }

  #memosOf(cut: Expression): CutMemos | undefined {
    const known = this.#cutMemos.find(([it]) => isSame(it, cut));
    if (known || this.#cutMemos.length === COLUMNS_MAX) return known?.[1];
    const memos = new CutMemos(new KeptStrings(this.#kept));
    this.#cutMemos.push([cut, memos]);
    return memos;
  }

  protected byMemo(e: Expression, type: ValueType, dependency: Dependency): string {
    const { key, path } = dependency;
    const isBoolean = type.kind === "boolean" && !type.isNullable;
    if (key !== "entry") return this.#byPeriod(e, dependency, isBoolean);
    const memo = new EntryMemo(e, dependency, isBoolean, new KeptStrings(this.#kept));
    const name = this.constant(memo);
    const table = this.cell<TextColumn>(path, `${name}table`, (it) => memo.tableOf(it));
    const [known, fill] = [
      `${table}[${this.code(path)}]`,
      `(${BLAME}, ${name}.fill(${table}, ${this.column(path)}, ${this.row(path)}))`,
    ];
    const code = isBoolean
      ? `(${known} || ${fill}) === 2`
      : `${known} === ${name} ? ${fill} : ${known}`;
    return this.unlessOrphan(path, `${name}.compute()`, code);
  }

  #byPeriod(e: Expression, dependency: Dependency, isBoolean: boolean): string {
    const [memo, { path }] = [new PeriodMemo(e, dependency, isBoolean), dependency];
    const time = this.slot(path) ? this.number(path) : this.time(path);
    const period = this.#keyOf(dependency);
    const [place, key] = [
      this.shared(`${period} & ${PERIODS - 1}`),
      dependency.key === 0 ? time : period,
    ];
    const [name, keys, results] = [memo, memo.keys, memo.results].map((it) => this.constant(it));
    const fill = `(${BLAME}, ${name}.fill(${place}, ${key}, ${time}))`;
    if (!isBoolean)
      return this.variable(`${keys}[${place}] === ${key} ? ${results}[${place}] : ${fill}`);
    this.line(`if (${keys}[${place}] !== ${key}) ${fill};`);
    return this.variable(`${results}[${place}] === 1`);
  }
}
