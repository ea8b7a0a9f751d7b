/** The meaning of windows, `asOfJoin` and `rangeJoin`, for `dataset-model.ts`. */

import type { MeasureNode, Picker, SortOrder } from "../api/dataset/nodes.ts";
import { isWithin, positionOf } from "../engine/query/operators/window/positions.ts";
import { grouped, identityOf, isMissing, measured, picker, sorted } from "./model-values.ts";

/** The result of a measure for each record of a sorted group. */
export function windowed(
  measure: MeasureNode,
  group: readonly unknown[],
  orders: readonly SortOrder[],
): unknown[] {
  const { frame, distance = 0 } = measure;
  const keys = group.map((record) => orders.map(({ by }) => picker(by)(record)));
  const identities = keys.map(identityOf);
  const isInFrame = (at: number, other: number): boolean => {
    if (frame === undefined) return true;
    if (frame === "lag" || frame === "lead")
      return other === at + (frame === "lag" ? -distance : distance);
    if (frame === "peers") return other <= at || identities[other] === identities[at];
    if (frame === "running" || frame === "rows")
      return other <= at && (frame === "running" || other >= at - distance);
    const ends = orders[0]!.isDescending ? [at, other] : [other, at];
    const [low, high] = ends.map((it) => positionOf(keys[it]![0], measure));
    return Object.is(low, high) || (isWithin(high!, low!, 0) && isWithin(low!, high!, distance));
  };
  return identities.map((identity, at) => {
    if (frame === "rank") return identities.indexOf(identity) + 1;
    if (frame === "denseRank") return new Set(identities.slice(0, at + 1)).size;
    return measured(
      measure,
      group.filter((_, other) => isInFrame(at, other)),
    );
  });
}

export function joinedInOrder(
  [key, otherKey, high]: readonly [Picker, Picker, Picker | undefined],
  left: readonly unknown[],
  right: readonly unknown[],
): unknown[] {
  const keyed = (records: readonly unknown[], by: Picker) =>
    records.map((record) => ({ record, parts: [picker(by)(record)].flat() }));
  type Keyed = ReturnType<typeof keyed>[number];
  const whole = keyed(right, otherKey).filter(({ parts }) => !parts.some(isMissing));
  const index = grouped(whole, (it) => (it as Keyed).parts.slice(0, -1));
  const order = { by: (it: unknown) => (it as Keyed).parts.at(-1), isDescending: false };
  return keyed(left, key).flatMap((own) => {
    const candidates = own.parts.some(isMissing)
      ? []
      : index.get(identityOf(own.parts.slice(0, -1)));
    const all = sorted([...(candidates ?? []), own], [order]) as Keyed[];
    const before = all.slice(0, all.indexOf(own));
    const reaches = ({ record }: Keyed): boolean => {
      const end = { parts: [picker(high!)(record)] };
      return !isMissing(end.parts[0]) && sorted([own, end], [order])[0] === own;
    };
    const matches = high === undefined ? before.slice(-1) : before.filter(reaches);
    return (matches.length > 0 ? matches : [undefined]).map((it) => [own.record, it?.record]);
  });
}
