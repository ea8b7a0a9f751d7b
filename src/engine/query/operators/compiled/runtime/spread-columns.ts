/**
 * The records of a literal such as `{ ...record, name: value }`, where those of the spread have
 * several shapes, or fields without a column. No value is copied: their shapes follow from these.
 */

import {
  type Column,
  type Fields,
  type RecordShapes,
  type Shape,
  type SomeFields,
  type ValueColumn,
  valueAt,
} from "../../../../../api/batch.ts";
import { compiled } from "../../../../../base/compiled.ts";
import { noteFastPath } from "../../../../../base/fast-paths.ts";
import { literal } from "../../../../../formats/rows/make-row.ts";
import { asKeys, SHAPES_MAX } from "../../../../../formats/rows/record-shapes.ts";
import { columnNamed } from "../../batches/columns.ts";

type Make = (record: unknown, values: readonly unknown[]) => unknown;

export class Spread {
  /** The fields before the spread, those that it leaves out, and those after it. */
  readonly #before: Shape;
  readonly #except: Shape;
  readonly #after: Shape;
  readonly #make: Make;
  readonly #results = new WeakMap<Shape, Shape>();

  constructor(before: Shape, except: Shape, after: Shape) {
    [this.#before, this.#except, this.#after] = [before, except, after];
    const fields = (names: Shape, first: number) =>
      names.map((name, at) => `${literal([name], [`values[${first + at}]`]).slice(1, -1)},`);
    const unwanted = except.map((name, at) => `${JSON.stringify(name)}: unwanted${at},`);
    this.#make = compiled<Make>(
      ["record", "values"],
      `const ${except.length === 0 ? "rest" : `{ ${unwanted.join("")} ...rest }`} = record;
      return { ${fields(before, 0).join("")} ...rest, ${fields(after, before.length).join("")} };`,
    )!;
  }

  /** Whether each field comes from one place for all of these records. */
  takes(some: SomeFields): boolean {
    return this.#before.every((name) => this.#isReplaced(name, some) !== undefined);
  }

  /** Whether the spread replaces an earlier field; undefined if that is not the same for all. */
  #isReplaced(name: string, some: SomeFields): boolean | undefined {
    if (this.#except.includes(name) || this.#after.includes(name)) return false;
    if (!some.names.includes(name)) return some.areAll ? false : undefined;
    const answers = new Set(some.shapes()?.all.map((shape) => shape.includes(name)));
    return answers.size === 1 ? answers.has(true) : undefined;
  }

  resultOf(shape: Shape): Shape {
    if (!this.#results.has(shape)) {
      const kept = shape.filter((name) => !this.#except.includes(name));
      this.#results.set(shape, asKeys([...this.#before, ...kept, ...this.#after]));
    }
    return this.#results.get(shape)!;
  }

  /** `own` has a column for each field before the spread, and then for each after it. */
  columnOf({ at: recordAt }: ValueColumn, own: readonly Column[]): Column {
    const some = recordAt.some!;
    const before: Fields = { names: this.#before, columns: own };
    const after: Fields = { names: this.#after, columns: own.slice(before.names.length) };
    const names = this.resultOf(some.names);
    const columns = names.map((name) => {
      const isSpread = !before.names.includes(name) || this.#isReplaced(name, some);
      return columnNamed(after, name) ?? columnNamed(isSpread ? some : before, name)!;
    });
    const shapes = (): RecordShapes | undefined => {
      const given = some.shapes();
      return given && { all: given.all.map((it) => this.resultOf(it)), codes: given.codes };
    };
    const at = (row: number) =>
      this.#make(
        recordAt(row),
        own.map((column) => valueAt(column, row)),
      );
    noteFastPath("spread columns", 1);
    const fields = { names, columns, areAll: some.areAll, shapes };
    return { kind: "values", at: Object.assign(at, { some: fields }) };
  }
}

/** The same for records that each have one of several `shapes` after the spread. */
export class ChosenSpread {
  readonly #shapes: readonly Shape[];
  readonly #spreads: readonly Spread[];

  constructor(shapes: readonly Shape[]) {
    this.#shapes = shapes;
    this.#spreads = shapes.map((it) => new Spread([], [], it));
  }

  /** `own` has the spread's value where a shape lacks a field, if that is a column. */
  columnOf(record: ValueColumn, own: Fields, chosen: Int32Array, rows: Int32Array): Column {
    const [some, shapes] = [record.at.some!, this.#shapes];
    const isKnown = (name: string) =>
      some.areAll || some.names.includes(name) || shapes.every((it) => it.includes(name));
    const names = asKeys([...some.names, ...own.names.filter(isKnown)]);
    const columns = names.map((name) => columnNamed(own, name) ?? columnNamed(some, name)!);
    const each = this.#spreads.map((spread, at) => {
      const after = shapes[at]!.map((name) => columnNamed(own, name)!);
      return (spread.columnOf(record, after) as ValueColumn).at;
    });
    const end = (rows.at(-1) ?? 0) + 1;
    let found: RecordShapes | null | undefined;
    const allShapes = (): RecordShapes | undefined => {
      if (found === undefined) found = this.#combined(chosen.subarray(0, end), some.shapes());
      return found ?? undefined;
    };
    const at = (row: number) => each[chosen[row]!]!(row);
    if (some.areAll && !allShapes()) return { kind: "values", at };
    const fields = { names, columns, areAll: some.areAll, shapes: allShapes };
    return { kind: "values", at: Object.assign(at, { some: fields }) };
  }

  /** Only those that rows have, or each map would multiply them. Null if they are too many. */
  #combined(chosen: Int32Array, given: RecordShapes | undefined): RecordShapes | null {
    if (given === undefined) return null;
    const [spreads, all] = [this.#spreads, [] as Shape[]];
    const known = new Int32Array(spreads.length * given.all.length);
    const codes = new Int32Array(Math.min(given.codes.length, chosen.length));
    for (let row = 0; row < codes.length; row++) {
      const own = chosen[row]!;
      const before = given.codes[row]!;
      // A row that is not in the batch may have any code.
      if (own >>> 0 >= spreads.length || before >>> 0 >= given.all.length) continue;
      const pair = own * given.all.length + before;
      known[pair] ||= all.push(spreads[own]!.resultOf(given.all[before]!));
      if (all.length > SHAPES_MAX) return null;
      codes[row] = known[pair]! - 1;
    }
    return all.length > 0 ? { all, codes } : null;
  }
}
