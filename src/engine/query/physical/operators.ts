/**
 * The graph of a dataset, as the planner and the tasks see it. `lower.ts` makes it from the user's
 * calls, the same in every thread, so an operator's `id` means the same everywhere.
 *
 * This folder is pure: it reads no file and no clock. `plan-graph.ts` cuts the graph into steps.
 */

import type { CallSettings } from "../../../api/calls.ts";
import {
  isOrderedJoin,
  type JoinKind,
  type MeasureNode,
  type Picker,
  type SideNode,
  type Site,
  type UserFunction,
  type Written,
} from "../../../api/dataset/nodes.ts";
import type { InputFormat } from "../../../api/input.ts";
import type { DataType, ScalarType } from "../../../types/data-type.ts";
import type { SumTyping } from "../aggregates/aggregate.ts";
import type { Expression } from "../expressions/expression.ts";
import type { LiftByFields } from "../expressions/lift.ts";
import type { Effects, FieldUses, Returned, TracedUse } from "../expressions/uses.ts";

/** A call of a dataset's method. */
export interface Call {
  readonly method: string;
  readonly site: Site;
}

export type Getter = (row: unknown) => unknown;

/**
 * How an operator gets its keys and its values. If the user has named fields, a row is the record
 * itself. If there are functions, an operator before it has called them, and a row is an array of
 * their results. So a shuffle runs no function of the user's to find a key, and an error in such a
 * function is reported with the record from which it came.
 */
export interface Picked {
  readonly values: readonly Getter[];
  /** The record of a row, if the operator has asked for it. */
  readonly record: Getter;
  /** The field of a row that has each value, if there is one. Those of a list are "0", "1", ... */
  readonly fields: readonly (string | undefined)[];
  /** Set if a row is a list: the index of the record in it. */
  readonly recordIndex?: number;
  /** What `values` do to the value of each field. */
  readonly casts?: readonly (Cast | null)[];
}

/** A conversion that the logical type of a picked value calls for (`schema/casts.ts`). */
export type Cast =
  | {
      readonly to: "order";
      readonly type: ScalarType;
      /** A string such as "007", which no decimal prints as, stays a string. */
      readonly keepsCodes?: boolean;
      /** The column is read as strings, which no other cast would order. */
      readonly isOfStrings?: boolean;
    }
  /** For values without a type: the strings that a reader gives for decimals of these scales. */
  | { readonly to: "stray"; readonly scales: readonly number[] }
  | { readonly to: "unscaled"; readonly scale: number }
  | { readonly to: "tuple"; readonly items: readonly (Cast | null)[] };

/** What a measure needs to know about the type of its values. */
export interface Typing extends SumTyping {
  /** Makes the key of a value that the measure compares. */
  readonly order?: Cast | null;
}

/** A side in the scope of a function. A dataset's records are those of `stored`. */
export interface NamedSide {
  readonly name: string;
  readonly node: SideNode;
  readonly stored: Operator | undefined;
}

/** The first values of `Picked` are those of the key: its fields, or one object of a function. */
export interface Grouping {
  readonly names: readonly string[] | undefined;
  /** The fields that the key's function is expected to give; see `writeRecordKey`. */
  readonly expected?: ReadonlySet<string> | undefined;
  readonly site: Site;
}

/** Works on one record at a time, in the task that has the record. */
type Narrow =
  | {
      readonly kind: "map" | "flatMap" | "filter";
      readonly f: UserFunction;
      readonly sides: readonly NamedSide[];
      /** For a filter that gets only the value of this field. */
      readonly field?: string | undefined;
      /** For a map that makes the rows of the next operator: what gets each value of a row. */
      readonly getters?: readonly Getter[];
      /** For such a map: the names and functions that the user gave. */
      readonly pickers?: readonly (Picker | undefined)[];
      /** For `select`: the fields that it keeps. */
      readonly selects?: readonly string[];
    }
  | {
      readonly kind: "calls";
      readonly f: UserFunction;
      readonly sides: readonly NamedSide[];
      readonly batchRecords: number | undefined;
      readonly settings: CallSettings;
      readonly otherwise?: UserFunction | undefined;
    }
  /** Passes on the first records of each task. */
  | { readonly kind: "limit"; readonly count: number }
  /** Puts a random priority in the place of the first value of each row. */
  | { readonly kind: "draw"; readonly seed: number }
  /** Passes on those records of each task that sort first. */
  | ({ readonly kind: "best"; readonly count: number } & Sorting)
  /** Gives one record for each task: the shapes that it has seen, for an output's schema. */
  | { readonly kind: "shapes"; readonly output: number }
  /** Writes parts of an output, and gives no record. If it needs shapes, `needs` has them. */
  | { readonly kind: "write"; readonly output: number };

export interface Sorting {
  readonly picked: Picked;
  /** For each of the last values of `picked`: whether it is in descending order. */
  readonly descending: readonly boolean[];
}

/** Needs a shuffle. A join needs none if one side is small. */
type Wide =
  /** `picked` has the key, the orders, the `key` of each measure with one, and a value for each. */
  | {
      readonly kind: "aggregate";
      readonly grouping: Grouping | undefined;
      readonly picked: Picked;
      /** One for each order. If there are any, the shuffle sorts the rows of each group. */
      readonly descending: readonly boolean[];
      readonly measures: readonly (MeasureNode & Typing)[];
    }
  | ({
      readonly kind: "groups";
      readonly grouping: Grouping;
      /** A function of each group, or how many of its records are passed on. */
      readonly each: UserFunction | number;
      readonly sides: readonly NamedSide[];
    } & Sorting)
  /** `picked` has the key, the orders, and a value for each measure. It gives pairs. */
  | ({
      readonly kind: "window";
      /** As in its node. */
      readonly limit?: number | undefined;
      readonly grouping: Grouping | undefined;
      readonly measures: readonly (MeasureNode & Typing)[];
    } & Sorting)
  /** `names` are the fields that its keys are expected to have, if these are whole records. */
  | {
      readonly kind: "distinct";
      readonly picked: Picked;
      readonly names?: readonly string[] | undefined;
      /** If set, only the twins at these paths count in a whole record. */
      readonly twins?: readonly (readonly string[])[] | undefined;
    }
  /** With a `count`, only that many records are passed on, by one reduce task. */
  | ({ readonly kind: "sort"; readonly count: number | undefined } & Sorting)
  | {
      readonly kind: "join";
      readonly how: JoinKind;
      readonly picked: readonly [Picked, Picked];
      /** The keys as the user wrote them, to show the key of a record. */
      readonly keys: readonly [Picker, Picker];
      /** The same for the upper bound of a `rangeJoin`. */
      readonly high?: Picker | undefined;
      /**
       * A `semiJoin` that only drops rows early. It needs no shuffle whatever the size of its right
       * side, may pass rows without a match, and never fails, warns or counts.
       */
      readonly isRuntimeFilter?: boolean | undefined;
    };

export type OperatorFields =
  | Narrow
  | Wide
  | { readonly kind: "source"; readonly source: number }
  | { readonly kind: "concat" }
  /** In a round of a `repeat`, the stored result of the round before. */
  | { readonly kind: "before" }
  /** It needs its start, and all that its rounds read and that no round changes. */
  | {
      readonly kind: "repeat";
      readonly start: Operator;
      readonly before: Operator;
      readonly after: Operator;
      readonly condition: Operator | undefined;
      readonly times: number;
    };

/** What an operator reads of the records of a parent. */
export interface Reading {
  /** The fields that it gets by name. */
  readonly fields: readonly string[];
  /**
   * Of the other fields: all, none, or those that its own readers want, as it passes the record on:
   * as it is, in a row of `Picked`, or in the pair of a join.
   */
  readonly others: "all" | "none" | "passed";
  /** The user's functions that get the records. They read what their expressions show. */
  readonly functions?: readonly object[];
}

export type Operator = OperatorFields & {
  /** Greater than the ids of all operators that it depends on. */
  readonly id: number;
  /** The operators whose records flow into it. */
  readonly parents: readonly Operator[];
  /** One for each parent. */
  readonly reads: readonly Reading[];
  /** The operators whose records must all be stored before it begins. */
  readonly needs: readonly Operator[];
  /** The calls that it stands for; none if the planner has added it. */
  readonly calls: readonly Call[];
  /** The line to show if one of its records is refused. */
  readonly site: Site;
};

export type OperatorOf<Kind extends Operator["kind"]> = Operator & { readonly kind: Kind };

/** An input of the run: a call of `from`. */
export interface Source {
  /** Several scans of one input have the same. */
  readonly site: Site;
  readonly format: InputFormat<unknown, unknown>;
  readonly name: string | undefined;
  readonly paths: readonly string[];
  readonly withKeys: boolean;
  /** Set for records that the program has: how many. */
  readonly records?: number;
  /** Those records. A slot may replace them by the planner's. */
  readonly array?: unknown[];
}

/** An output of the run, as the program states it. */
export interface GraphOutput {
  readonly name: string;
  readonly how: Written | undefined;
  /** What the program declares, without a look at its functions or its files. */
  readonly schema: DataType;
  readonly of: Operator;
  readonly call: Call;
}

export interface Graph {
  /** By their ids. */
  readonly operators: readonly Operator[];
  readonly sources: readonly Source[];
  readonly outputs: readonly GraphOutput[];
  /** The id of the operator that gives the records of each node of the logical plan. */
  readonly ids: ReadonlyMap<object, number>;
  /** False with `--no-optimize`. */
  readonly isOptimized?: boolean;
  /** The estimated rows of operators, by their ids. Only the planner has them. */
  readonly estimates?: ReadonlyMap<number, number>;
  /** The ids of the filters whose estimates come from a sample, and are no mere guesses. */
  readonly sampledFilters?: ReadonlySet<number>;
  /** What each function computes that gets single records. */
  readonly expressions: ReadonlyMap<object, Expression>;
  /** What a compiled loop may evaluate in their place; see `compilableAt`. */
  readonly compilable: ReadonlyMap<object, Expression>;
  /** For those that go through the fields of their record: such an expression, given the names. */
  readonly byFields: ReadonlyMap<object, LiftByFields>;
  /** For opaque ones: lifts them with foreign calls (`expressions/front-end/foreign-calls.ts`). */
  readonly withCalls: ReadonlyMap<object, () => Expression | undefined>;
  /** The fields that they use, where that is known. */
  readonly uses: ReadonlyMap<object, FieldUses>;
  /** What such functions return. */
  readonly returns: ReadonlyMap<object, Returned>;
  /** What they may do outside themselves. */
  readonly effects: ReadonlyMap<object, Effects>;
  /** By a function of groups, a fold or an opaque expression: what it uses of each record. */
  readonly tracedUses: ReadonlyMap<object, TracedUse>;
  /** By fold; see `stateFieldsOf`. */
  readonly stateFields: ReadonlyMap<object, readonly string[] | undefined>;
}

const WIDE: ReadonlySet<Operator["kind"]> = new Set([
  "aggregate",
  "groups",
  "distinct",
  "sort",
  "window",
]);

/** Whether an operator always needs a shuffle. */
export function isWide({ kind }: Operator): boolean {
  return WIDE.has(kind);
}

/** The user's functions that get the records of an operator's parents. */
export function functionsAt(operator: Operator): readonly object[] {
  if (operator.kind === "filter") return [operator.f];
  return operator.reads.flatMap(({ functions }) => functions ?? []);
}

/** Set if it is a map that makes the rows of `Picked` for the next operator. */
export function pickersAt(operator: Operator): readonly (Picker | undefined)[] | undefined {
  return operator.kind === "map" ? operator.pickers : undefined;
}

/** Whether a join gives left records, and no pairs. */
export function isFilter(how: JoinKind): boolean {
  return how === "semiJoin" || how === "antiJoin";
}

/** Whether it is a sort whose partitions are ranges of keys. */
export function isRangeSort(operator: Operator): boolean {
  return operator.kind === "sort" && operator.count === undefined;
}

/** Whether it is a join that finds equal keys in a hash table. */
export function isHashJoin(operator: Operator): operator is OperatorOf<"join"> {
  return operator.kind === "join" && !isOrderedJoin(operator.how);
}

/** Whether the sample of a join may run it. Calls and resources are slow, and may fail at times. */
export function isCheapToRepeat(operator: Operator): boolean {
  const sides = "sides" in operator ? operator.sides : [];
  return operator.kind !== "calls" && sides.every(({ node }) => node.kind !== "resource");
}
