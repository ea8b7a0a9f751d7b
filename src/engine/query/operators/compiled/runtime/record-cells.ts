/** The fields of a batch's records by their places and names, for `writers/field-writer.ts`. */

import { type Column, type Fields, valueAt } from "../../../../../api/batch.ts";

/** The names of a layout's record, in the order of an object's keys. */
export class FieldNames {
  readonly all: readonly string[];
  /** For each of these: the index of its column. */
  readonly indices: Int32Array;
  /** An object finds a name that is a property's key sooner than a `Map` does. */
  readonly byName: Record<string, number | undefined>;

  constructor(names: readonly string[], except: readonly string[]) {
    const entries = names.map((name, at) => [name, at] as const);
    const own = Object.fromEntries(entries.filter(([name]) => !except.includes(name)));
    this.all = Object.keys(own);
    this.indices = Int32Array.from(Object.values(own));
    this.byName = Object.setPrototypeOf(own, null);
  }
}

export class RecordCells {
  readonly #columns: readonly Column[];
  readonly #numbers: readonly (Float64Array | undefined)[];
  /** For each column: its latest object, and the row of that. A row gives the same one again. */
  readonly #objects: unknown[];
  readonly #rows: Int32Array;

  constructor({ columns }: Fields) {
    this.#columns = columns;
    this.#numbers = columns.map((it) => (it.kind === "number" ? it.values : undefined));
    this.#objects = columns.map(() => undefined);
    this.#rows = new Int32Array(columns.length).fill(-1);
  }

  at(index: number, row: number): unknown {
    const numbers = this.#numbers[index];
    if (numbers === undefined) return this.#otherAt(index, row);
    return Number.isNaN(numbers[row]) ? undefined : numbers[row];
  }

  #otherAt(index: number, row: number): unknown {
    if (this.#rows[index] === row) return this.#objects[index];
    const value = valueAt(this.#columns[index]!, row);
    if (typeof value !== "object") return value;
    this.#rows[index] = row;
    this.#objects[index] = value;
    return value;
  }

  /** `record[key]`, which may be inherited. */
  get({ byName }: FieldNames, key: unknown, row: number): unknown {
    const name = typeof key === "string" ? key : String(key);
    const index = byName[name];
    return index === undefined ? Reflect.get({}, name) : this.at(index, row);
  }

  values({ indices }: FieldNames, row: number): unknown[] {
    const all: unknown[] = [];
    for (let i = 0; i < indices.length; i++) all.push(this.at(indices[i]!, row));
    return all;
  }

  entries({ all: names, indices }: FieldNames, row: number): unknown[] {
    const all: unknown[] = [];
    for (let i = 0; i < indices.length; i++) all.push([names[i], this.at(indices[i]!, row)]);
    return all;
  }
}
