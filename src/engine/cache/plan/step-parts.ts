/**
 * Lists what the tasks of a step run: for a job its functions and codecs, and for a dataset its
 * operators. Each list is the root from which `code/reach.ts` starts.
 *
 * What always holds: a field counts unless this file leaves it out, so a new one cannot be missed.
 */

import type { InputFormat, Split } from "../../../api/input.ts";
import type { StepLabel } from "../../../api/results/report.ts";
import type { RunRegion } from "../../../files/commit/region.ts";
import { INPUT } from "../../query/expressions/expression.ts";
import { fieldUsesOf } from "../../query/expressions/field-uses.ts";
import { liftAlone } from "../../query/expressions/lift-alone.ts";
import type { Work, WorkLink } from "../../query/operators/work.ts";
import { outputShapedBy, type WholeGraph } from "../../query/physical/add-writers.ts";
import type { Operator } from "../../query/physical/operators.ts";
import {
  joinProjection,
  listedProjection,
  projectionOf,
  sentProjection,
  storedProjection,
} from "../../query/physical/projections.ts";
import { mayTellLacking } from "../../query/physical/used-fields.ts";
import type { StepCode, StepJob } from "../../task/step-code.ts";

/** What the cache needs of a `StepPlan`. */
export interface CachedStep {
  readonly label: StepLabel;
  readonly code: StepCode;
  readonly work?: string | undefined;
  readonly graph?: WholeGraph | undefined;
  readonly splits: readonly Split[];
  readonly mayDivide: boolean;
  readonly windows: readonly unknown[];
  readonly partitions: number;
  readonly runs: readonly RunRegion[] | undefined;
  readonly inputBytes: number;
  readonly previous: Readonly<Record<string, number>>;
  readonly output: { readonly kind: string; readonly asRecords?: boolean };
}

/** The code of the tasks of one phase, or of one input. */
export interface Part {
  readonly root: unknown;
  /** Its place in the program, which no other part has. */
  readonly identity: unknown;
  /** The names of its slow calls. */
  readonly calls: readonly string[];
  /** Whether they hand records to a sink of the user's. */
  readonly hasSink: boolean;
}

export interface MapPart extends Part {
  /** Undefined if the input is the result of a step. */
  readonly format: InputFormat<unknown, unknown> | undefined;
  /** Whether the functions may see which place a file has in the input. */
  readonly seesIndex: boolean;
  /** Whether the pieces of the format are records of the program, which `root` has. */
  readonly isListed: boolean;
}

export interface StepParts {
  /** By `Split.input`. */
  readonly maps: readonly MapPart[];
  readonly reduce: Part;
  /** The functions that make slow calls, by their names in `Ticket.calls`. */
  readonly calls: ReadonlyMap<string, Pick<Part, "root" | "identity">>;
  /** See `Ticket.keyFields`. */
  readonly keyFields?: readonly string[] | undefined;
  /** The job's combiner, if its values may be fractions, whose sums depend on the splits. */
  readonly mayRound: unknown;
}

/** `keyOf` tells what a stored run holds. */
export function partsOf(step: CachedStep, keyOf: (run: RunRegion) => string): StepParts {
  const { job } = step.code;
  if (job !== undefined) return partsOfJob(job, step);
  return new DatasetParts(step.graph!, JSON.parse(step.work!) as Work, keyOf).all();
}

/** Fields of a position that stay as they are when other files come or go. */
const KEY_FIELDS: readonly string[][] = [[], ["path"], ["path", "offset", "piece"]];
/** The names of codecs that hold no fractions. */
const EXACT = /^(tuple|array|optional|int|bigint|string|boolean|date|bytes|nothing|[(), ])*$/;

function partsOfJob({ definition, params }: StepJob, step: CachedStep): StepParts {
  const { params: _schema, input, map, calls, reduce, result, output, ...others } = definition;
  const { computed: _computed, ...shared } = others;
  const both = { ...shared, params, previous: step.previous };
  const format = input(params);
  const read = fieldUsesOf(liftAlone(map, [INPUT]));
  const keyFields =
    read && KEY_FIELDS.find((all) => [...read.keys()].every((name) => all.includes(name)));
  const isPart = step.output.kind === "part";
  const isFormatted = isPart && step.output.asRecords !== true;
  const written = isFormatted ? output?.(params) : undefined;
  const { key, value, start, combine } = definition;
  return {
    maps: [
      {
        root: { ...both, input, map, hasCalls: calls !== undefined },
        identity: ["map", step.label.step],
        calls: calls === undefined ? [] : ["map"],
        hasSink: false,
        format: format.step === undefined ? format : undefined,
        // The key of a whole file is only its path.
        seesIndex: keyFields === undefined && format.wholeFiles !== true,
        isListed: false,
      },
    ],
    reduce: {
      root: { ...both, reduce, result, isPart, isFormatted, written },
      identity: ["reduce", step.label.step],
      calls: [],
      hasSink: written?.sink !== undefined,
    },
    calls: new Map(
      calls && [
        [
          "map",
          {
            root: { map, key, value, start, combine, params, previous: both.previous },
            identity: step.label.step,
          },
        ],
      ],
    ),
    keyFields,
    mayRound: EXACT.test(value.name) ? undefined : combine,
  };
}

class DatasetParts {
  readonly #graph: WholeGraph;
  readonly #work: Work;
  readonly #keyOf: (run: RunRegion) => string;

  constructor(graph: WholeGraph, work: Work, keyOf: (run: RunRegion) => string) {
    this.#graph = graph;
    this.#work = work;
    this.#keyOf = keyOf;
  }

  all(): StepParts {
    const { inputs, shuffles, reduced, drawnPathParts } = this.#work;
    const { operators, sources } = this.#graph;
    const maps = inputs.map(({ root, isStored, links }, input): MapPart => {
      const source = isStored ? undefined : sources.find(({ operator }) => operator.id === root);
      const { format, fields, withKeys = false, records } = source ?? {};
      const part = this.#part([root], links, isStored ? "stored" : "read");
      const isListed = records !== undefined;
      return {
        ...part,
        root: [format, fields, withKeys, part.root, drawnPathParts && [drawnPathParts, input]],
        format,
        seesIndex: withKeys && format?.wholeFiles !== true,
        isListed,
      };
    });
    const linked = [...inputs.flatMap(({ links }) => links), ...reduced];
    const calls = linked.map(([, to]) => operators[to]!).filter(({ kind }) => kind === "calls");
    return {
      maps,
      reduce: this.#part(shuffles, reduced, "reduced"),
      calls: new Map(
        calls.map((operator) => [
          String(operator.id),
          { root: this.#fieldsOf(operator), identity: this.#identityOf([operator.id]) },
        ]),
      ),
      mayRound: undefined,
    };
  }

  /** Operators are named by their places in this part, because an edit may change their ids. */
  #part(heads: readonly number[], links: readonly WorkLink[], how: "stored" | "read" | "reduced") {
    const { shuffles, outputs, destinations } = this.#work;
    const ids = [...new Set([...heads, ...links.map(([, to]) => to)])];
    const operators = ids.map((id) => this.#graph.operators[id]!);
    const described = operators.map((operator, place) => {
      const { id } = operator;
      if (how === "stored" && place === 0) return "stored";
      const channel = shuffles.indexOf(id);
      const output = outputs.findIndex((each) => each.id === id);
      const stored = output !== -1 && storedProjection(this.#graph, operator);
      // A join, a lookup or a parser leaves out the fields that no later operator reads.
      const used = projectionOf(this.#graph.used[id]!);
      // A compiled function may give an absent field as undefined, unless a later one can tell.
      const isMap = /^(map|flatMap)$/.test(operator.kind);
      const mayFill = isMap && used !== "all" && !mayTellLacking(this.#graph, operator);
      if (how === "reduced" || channel === -1)
        return [this.#fieldsOf(operator), channel, output, stored, used, mayFill];
      // The function of each group, and its sides, belong to the reduce tasks.
      const isCalled = operator.kind === "groups" && typeof operator.each === "function";
      const sent = isCalled ? { ...operator, each: 0, sides: [], needs: [] } : operator;
      // Listed records have the fields of their key only if that function reads them.
      const listed = isCalled && listedProjection(this.#graph, operator);
      const projections = links
        .filter(([, to]) => to === id)
        .map(([, , port]) =>
          operator.kind === "join"
            ? joinProjection(this.#graph, operator, port)
            : sentProjection(this.#graph, operator),
        );
      const shaped = outputShapedBy(this.#graph, destinations, operator);
      const noted = shaped === -1 ? [] : [shaped, destinations[shaped]];
      return [this.#fieldsOf(sent), channel, listed, projections, ...noted];
    });
    const placed = links.map(([from, to, port]) => [ids.indexOf(from), ids.indexOf(to), port]);
    const hasSink = operators.some(
      (each) => each.kind === "write" && destinations[each.output]!.format === "sink",
    );
    const calls = links.filter(([, to]) => this.#graph.operators[to]!.kind === "calls");
    return {
      root: [described, placed, shuffles.length, this.#work.isHashed],
      identity: this.#identityOf(ids),
      calls: calls.map(([, to]) => String(to)),
      hasSink,
    };
  }

  #identityOf(ids: readonly number[]): unknown {
    return [this.#work.graph, ids];
  }

  #fieldsOf(operator: Operator): unknown {
    const { id: own, parents, needs, calls: _calls, site: _site, ...fields } = operator;
    const { sides, destinations, shuffles, filtered = [] } = this.#work;
    const hasSide = filtered.includes(own) || (operator.kind === "join" && !shuffles.includes(own));
    const whole = (hasSide ? [...parents, ...needs] : needs).map(({ id }) =>
      sides.find((side) => side.id === id)?.runs.map(this.#keyOf),
    );
    return {
      ...fields,
      whole,
      // A source is known by its format, and calls give the same at any speed.
      source: undefined,
      settings: undefined,
      sides: "sides" in fields && fields.sides.map(({ name, node }) => [name, { ...node, of: 0 }]),
      output: "output" in fields && destinations[fields.output],
    };
  }
}
