/**
 * Passes values of `Temporal` from a map to the later functions of its task as columns of numbers.
 * Only a function that runs as written gets a real value, which the column then makes.
 */

import { type Column, type NumberColumn, valueAt as valueIn } from "../../../../../api/batch.ts";
import { noteFastPath } from "../../../../../base/fast-paths.ts";
import {
  call,
  constant,
  type Expression,
  operator,
  UNDEFINED,
} from "../../../expressions/expression.ts";
import { BAILOUT } from "../../../expressions/front-end/machine.ts";
import { temporalCallOf } from "../../../expressions/front-end/temporal.ts";
import type { Helper } from "../../../expressions/own-functions.ts";
import { isMethod } from "../../../expressions/standard.ts";
import {
  assumedClasses,
  temporalClassOf,
  temporalMemberOf,
} from "../../../expressions/temporal-classes.ts";
import type { TemporalClass } from "../../../expressions/temporal-members.ts";
import { isMissing, isTemporalCall, transform, withChildren } from "../../../expressions/walk.ts";
import { type Slot, slotOf } from "../layout.ts";
import { momentOf, moments, valuesOf } from "./find-moments.ts";
import { numberBy, orReal, valueAt, ZERO } from "./moments.ts";
import { passedBy, seenIn, unseen } from "./seen-values.ts";

interface Form {
  readonly type: TemporalClass;
  readonly zone?: string | undefined;
  readonly isRounded: boolean;
}

/** Only a column knows the numbers. */
const [TIME, NANOS] = (["times", "nanos"] as const).map(
  (ofMoments): Helper => ({ f: () => Number.NaN, ofMoments }),
);

/** Gives the values of such columns their class, and makes calls of their members. */
export function withReadMoments(root: Expression, input: Slot): Expression {
  return transform(root, (e, original) => {
    const form = slotOf(input, original)?.moment;
    if (form !== undefined) return storedValue({ ...e }, JSON.parse(form));
    if (e.kind === "field") {
      const read = temporalCallOf(e.of, e.name);
      if (!read || !e.isOptional) return read ?? e;
      return operator("?:", operator("==", e.of, constant(null)), UNDEFINED, read);
    }
    if (e.kind !== "call") return e;
    const [[receiver, ...args], member] = [e.args, temporalMemberOf(e.name)];
    if (member === undefined)
      return (isMethod(e.name) && temporalCallOf(receiver!, e.name, args)) || e;
    // A set and a list have methods of these names too.
    const owner = temporalClassOf(receiver!);
    const isOfTemporal = owner ? member in Temporal[owner].prototype : !/^(add|with)$/.test(member);
    return isOfTemporal ? e : BAILOUT;
  });
}

function storedValue(path: Expression, { type, zone, isRounded }: Form): Expression {
  const [time, nanos] = [numberBy(TIME!, path), numberBy(NANOS!, path)];
  assumedClasses.set(path, type);
  moments.set(path, { type, time, nanos, zone: zone ? constant(zone) : undefined, isRounded });
  return path;
}

/** Stores as such columns the fields of a literal that are new values, and are nowhere else. */
export function withStoredMoments(root: Expression): Expression {
  const record = recordOf(root);
  if (record.kind !== "object") return root;
  const withFields = (values: readonly Expression[]) =>
    transform(root, (e, original) => (original === record ? withChildren(e, values) : e));
  const values = record.parts.map(({ value }) => value);
  const stored = record.parts.map(({ name, value }) => (name && storing(value)) || value);
  const [seen, all] = [seenIn(withFields(stored)), values.flatMap(originsOf)];
  const isAlone = (it: Expression) =>
    isMissing(it) ||
    (isTemporalCall(it) && !seen.has(it) && all.indexOf(it) === all.lastIndexOf(it));
  return withFields(values.map((it, at) => (originsOf(it).every(isAlone) ? stored[at]! : it)));
}

/** The result of a map, also after the test of `rewrites/fused-filter.ts`. */
function recordOf(e: Expression): Expression {
  const isAfter = e.kind === "sequence" || (e.kind === "array" && e.args.length === 2);
  return isAfter ? recordOf(e.args.at(-1)!) : e;
}

/** The nodes that make the value. */
function originsOf(e: Expression): Expression[] {
  return passedBy(e).length > 0 ? passedBy(e).flatMap(originsOf) : [e];
}

function storing(e: Expression): Expression | undefined {
  const moment = momentOf(e);
  const [zone] = (moment && valuesOf(moment.zone ? [moment.zone] : [constant("")])) ?? [];
  if (moment === undefined || typeof zone !== "string") return undefined;
  const { type, time: number, isRounded = false } = moment;
  const form = JSON.stringify({ type, zone, isRounded } satisfies Form);
  const f = (time: number | undefined, nanos: number, other: unknown) =>
    time === undefined || Number.isNaN(time) ? other : valueAt(type, time, zone, nanos);
  const columnOf = (times: Column, finer: Column, others: Column): Column => {
    const [{ values }, { values: nanos }] = [times, finer] as [NumberColumn, NumberColumn];
    const at = (row: number) => f(values[row], nanos[row]!, valueIn(others, row));
    noteFastPath("stored moments", 1);
    return { kind: "values", at, moments: { form, times: values, nanos } };
  };
  return call(
    "valueBy",
    constant({ f, columnOf } satisfies Helper),
    orReal({ number, value: number }, UNDEFINED)!,
    orReal({ number, value: moment.nanos }, ZERO)!,
    orReal({ number, value: UNDEFINED }, unseen(e))!,
  );
}
