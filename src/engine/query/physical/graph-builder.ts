/** Adds operators to a graph, and the operators that call the functions which pick their keys. */

import type { Picker, Site, UserFunction } from "../../../api/dataset/nodes.ts";
import { compiled } from "../../../base/compiled.ts";
import { rowMaker } from "../../../formats/rows/make-row.ts";
import type { Call, Getter, Operator, OperatorFields, Picked, Reading } from "./operators.ts";

export const READS_ALL: Reading = { fields: [], others: "all" };
export const READS_NONE: Reading = { fields: [], others: "none" };
export const PASSES: Reading = { fields: [], others: "passed" };

/** The records of a parent, and what is read of them. */
export interface Edge {
  readonly from: Operator;
  readonly reads: Reading;
}

/** Where an operator comes from, and what it needs. */
export interface Origin {
  readonly site: Site;
  readonly calls?: readonly Call[];
  readonly needs?: readonly Operator[];
}

export class GraphBuilder {
  readonly operators: Operator[];

  constructor(operators: readonly Operator[] = []) {
    this.operators = [...operators];
  }

  add(fields: OperatorFields, edges: readonly Edge[], origin: Origin): Operator {
    const { site, calls = [], needs = [] } = origin;
    const parents = edges.map(({ from }) => from);
    const reads = edges.map((edge) => edge.reads);
    const operator = { ...fields, id: this.operators.length, parents, reads, needs, calls, site };
    this.operators.push(operator);
    return operator;
  }

  /** Adds a map with a function of the planner's. */
  map(edge: Edge, f: Getter, origin: Origin): Operator {
    return this.add({ kind: "map", f, sides: [] }, [edge], origin);
  }

  /**
   * Prepares an operator that picks these values. `record` says what it does with the record
   * itself. With `isNarrowed`, rows hold only the values, even if all are picked by name.
   */
  pick(
    from: Operator,
    pickers: readonly (Picker | undefined)[],
    { record, site, isNarrowed = false }: PickOptions,
  ): { readonly edge: Edge; readonly picked: Picked } {
    const fields = pickers.filter((picker) => typeof picker === "string");
    const functions = pickers.filter((picker) => typeof picker === "function");
    if (functions.length === 0 && !isNarrowed) {
      const values = pickers.map((name) => (typeof name === "string" ? getterOf(name) : NOTHING));
      return {
        edge: { from, reads: { fields, others: record } },
        picked: { values, record: SAME, fields: pickers as readonly (string | undefined)[] },
      };
    }
    const all = record === "none" ? pickers : [...pickers, SAME];
    const reads = { fields, others: record === "none" ? record : "passed", functions } as const;
    const getters = all.map((by) => (typeof by === "string" ? getterOf(by) : (by ?? NOTHING)));
    const f = rowMakerOf(getters, this.operators.length);
    const rows = this.add({ kind: "map", f, sides: [], getters, pickers }, [{ from, reads }], {
      site,
    });
    const values = pickers.map((_, index) => getterOf(index));
    const picked = {
      values,
      record: record === "none" ? NOTHING : getterOf(pickers.length),
      fields: pickers.map((by, index) => (by === undefined ? by : String(index))),
      recordIndex: pickers.length,
    };
    return { edge: { from: rows, reads: { fields: [], others: record } }, picked };
  }
}

interface PickOptions {
  readonly record: Reading["others"];
  readonly site: Site;
  readonly isNarrowed?: boolean;
}

const SAME: Getter = (row) => row;
const NOTHING: Getter = () => undefined;

/** Gets a field. A record that is `null` or `undefined` has none. */
export function getterOf(name: string | number): Getter {
  const generated = compiled<Getter>(["row"], `return row?.[${JSON.stringify(name)}];`);
  return generated ?? ((row) => (row as Record<string, unknown> | undefined)?.[name]);
}

/** Makes a record with only these fields. */
export function selectorOf(names: readonly string[]): Getter {
  const [make, getters] = [rowMaker(names), names.map(getterOf)];
  return (record) => make(getters.map((get) => get(record)));
}

/** The id gives each operator a function of its own, in which V8 sees one callee at each call. */
export function rowMakerOf(getters: readonly Getter[], id: number): Getter {
  const names = getters.map((_, index) => `get${index}`);
  const code = `return function row${id}(record) { return [${names.map((name) => `${name}(record)`)}]; };`;
  const make = compiled<(...all: UserFunction[]) => Getter>(names, code);
  return make?.(...getters) ?? ((record) => getters.map((get) => get(record)));
}
