/**
 * What a dataset is inside: one node for each call of a method, which points to the nodes that it
 * reads. Every thread loads the same module and so builds the same nodes; no function is ever sent.
 * `engine/query/physical/` turns them into steps, and `local/dataset-model.ts` says what they mean.
 */

import type { CallSettings } from "../calls.ts";
import type { InputFormat } from "../input.ts";
import type { OutputSink } from "../output.ts";
import type { Schema } from "../params.ts";
import type { WriteOptions } from "./write-options.ts";

export type UserFunction = (...args: unknown[]) => unknown;
/** A field's name, or a function of the record. */
export type Picker = string | UserFunction;
/** An object that `rememberDefinition` knows, so that `stackOf` gives the user's line. */
export type Site = object;

export interface SortOrder {
  readonly by: Picker;
  readonly isDescending: boolean;
}

export type MeasureKind =
  | "count"
  | "countDistinct"
  | "sum"
  | "average"
  | "standardDeviation"
  | "quantile"
  | "min"
  | "max"
  | "first"
  | "last"
  | "list"
  | "minBy"
  | "maxBy"
  | "fold"
  | "pivot";

export interface FoldNode {
  readonly start: () => unknown;
  readonly add: (state: unknown, value: unknown) => unknown;
  readonly merge: (earlier: unknown, later: unknown) => unknown;
  readonly finish?: (state: unknown) => unknown;
}

/**
 * The rows of its group that a window's measure covers. "peers" is "running" and the later rows
 * with equal sort keys. A rank counts its own way.
 */
export type Frame =
  "running" | "peers" | "rows" | "range" | "duration" | "lag" | "lead" | "rank" | "denseRank";

export interface MeasureNode {
  readonly name: string;
  readonly kind: MeasureKind;
  /** For `count`, its condition, if it has one. */
  readonly by: Picker | undefined;
  readonly share?: number;
  /** Set by the optimizer: the result is the list of these quantiles. */
  readonly shares?: readonly number[];
  /** For `sum` and "pivot": without any value, the result is missing instead of 0. */
  readonly isNullable?: boolean;
  /** For `minBy` and `maxBy`: what is compared. */
  readonly key?: Picker;
  /**
   * Set by the optimizer if one of these stands for `first` or `last` after a sort. Missing keys
   * then come last, and equal ones stay in their order.
   */
  readonly end?: "first" | "last";
  readonly fold?: FoldNode;
  /** In the second aggregate of a pivot: the listed value whose cell it takes. */
  readonly pivoted?: unknown;
  /** Set by the optimizer, for "pivot": the result is the list of the cells of these values. */
  readonly columns?: readonly string[];
  /** In a window; without it, the whole group. A duration is in milliseconds. */
  readonly frame?: Frame;
  readonly distance?: number;
  readonly site: Site;
}

/** The names of fields, or a function that returns an object. */
export interface GroupKey<Part extends Picker = string> {
  readonly by: readonly Part[] | UserFunction;
  readonly site: Site;
}

export type JoinKind =
  "join" | "leftJoin" | "fullJoin" | "semiJoin" | "antiJoin" | "asOfJoin" | "rangeJoin";

/** Whether a join compares the last part of its keys by their order. */
export function isOrderedJoin(how: JoinKind): boolean {
  return how === "asOfJoin" || how === "rangeJoin";
}

export type SideNode =
  | { readonly kind: "array"; readonly of: DatasetNode; readonly site: Site }
  | { readonly kind: "map"; readonly of: DatasetNode; readonly by: Picker; readonly site: Site }
  | {
      readonly kind: "resource";
      readonly open: () => unknown;
      readonly close: ((value: unknown) => unknown) | undefined;
      readonly site: Site;
    };

/** What `using` has named. */
export type Sides = ReadonlyMap<string, SideNode>;

/** A call that reads one dataset. */
type Unary = { readonly parent: DatasetNode } & (
  | { readonly kind: "map" | "flatMap"; readonly f: UserFunction; readonly sides: Sides }
  | {
      readonly kind: "filter";
      readonly f: UserFunction;
      readonly sides: Sides;
      /** Set if `f` gets only the value of this field. */
      readonly field: string | undefined;
    }
  | { readonly kind: "select"; readonly names: readonly string[] }
  | {
      readonly kind: "calls";
      readonly f: UserFunction;
      readonly sides: Sides;
      /** The records of one call of `mapBatches`; undefined for `mapAsync`. */
      readonly batchRecords: number | undefined;
      readonly calls: CallSettings;
      /** Makes the result of a record whose last call has failed. */
      readonly otherwise?: UserFunction | undefined;
    }
  | { readonly kind: "take"; readonly count: number }
  | { readonly kind: "sample"; readonly count: number; readonly seed: number }
  | { readonly kind: "distinct"; readonly by: readonly Picker[] }
  | { readonly kind: "sort"; readonly orders: readonly SortOrder[] }
  | {
      readonly kind: "aggregate";
      /** Set by the optimizer. Its own shuffle sorts each group, and no sort comes before it. */
      readonly sortsGroups?: boolean | undefined;
      /** Undefined for one record of the whole dataset. */
      readonly key: GroupKey | undefined;
      readonly measures: readonly MeasureNode[];
      /** The order within a group, which `first`, `last` and `list` see. */
      readonly orders: readonly SortOrder[];
    }
  /** In the logical plan it gives pairs of a record and its results, which a map merges. */
  | {
      readonly kind: "window";
      readonly key: GroupKey | undefined;
      readonly orders: readonly SortOrder[];
      readonly measures: readonly MeasureNode[];
      /** Set by the optimizer. The window may drop a record that so many of its group precede. */
      readonly limit?: number | undefined;
    }
  | {
      readonly kind: "groups";
      /** Only the optimizer lists functions, for a `distinct`. */
      readonly key: GroupKey<Picker>;
      readonly orders: readonly SortOrder[];
      /** The function of `flatMap`, or the count of `take`. */
      readonly each: UserFunction | number;
      readonly sides: Sides;
    }
  | {
      readonly kind: "repeat";
      /** Stands for the result of the round before; in the first round, for `parent`. */
      readonly before: DatasetNode;
      readonly after: DatasetNode;
      readonly condition: DatasetNode | undefined;
      readonly times: number;
    }
);

export type NodeFields =
  | Unary
  | {
      readonly kind: "files";
      readonly format: InputFormat<unknown, unknown>;
      readonly name: string | undefined;
      readonly paths: readonly string[];
      readonly withKeys: boolean;
    }
  | { readonly kind: "records"; readonly records: readonly unknown[] }
  | { readonly kind: "concat"; readonly parents: readonly DatasetNode[] }
  | {
      readonly kind: "join";
      readonly how: JoinKind;
      readonly left: DatasetNode;
      readonly right: DatasetNode;
      readonly key: Picker;
      readonly otherKey: Picker;
      /** For `rangeJoin`: the upper bound of a right record. Its key ends with the lower one. */
      readonly high?: Picker | undefined;
      /**
       * The field of the left record that gets the right one. The logical plan has a map for it.
       */
      readonly as?: string | undefined;
      /** Set by the optimizer on a `semiJoin` that may also pass rows without a match. */
      readonly isRuntimeFilter?: boolean | undefined;
      /** Set by the optimizer on a `join` in which each left record has exactly one match. */
      readonly isLookup?: boolean | undefined;
    }
  | { readonly kind: "before" }
  | ParamsFields;

/** `withParams`. What `build` returns takes the place of this node. */
export interface ParamsFields {
  readonly kind: "params";
  readonly schema: Schema<unknown, unknown>;
  readonly build: UserFunction;
}

export type DatasetNode = NodeFields & {
  /** The method's name, for messages. */
  readonly method: string;
  readonly site: Site;
};

/** How a dataset is written. */
export type Written = WriteOptions<Record<string, string>> | { sink: OutputSink<unknown, unknown> };

export type OutputNode =
  | {
      readonly kind: "write";
      readonly of: DatasetNode;
      readonly how: Written;
      readonly site: Site;
    }
  | { readonly kind: "outputs"; readonly named: ReadonlyMap<string, OutputNode | DatasetNode> };

/** A function of Sheaf's that has it as a property only reads its value, warns and throws. */
export const WARN: unique symbol = Symbol.for("sheaf.warn");

/** Lets a function of Sheaf's own warn, once in each task. The array model has no warnings. */
export interface WarningScope {
  readonly [WARN]?: (message: () => string) => void;
}
