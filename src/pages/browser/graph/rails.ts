/**
 * Lays out the edges of a graph whose nodes are the rows of a list, as `git log --graph` does. The
 * records of a row run down one lane to its last reader, and each reader branches off it. What a
 * row reads from the round before runs up a lane of its own. Each row draws its own pieces, so rows
 * may have any height.
 */

import type { GraphRow } from "./graph-rows.ts";

/** A piece of an edge within one row. */
export interface Piece {
  readonly lane: number;
  /** `in` joins the lane to the row's node, `out` the node to the lane; `loop` does both. */
  readonly shape: "through" | "in" | "out" | "loop";
  readonly isSide: boolean;
  /** Whether it leads to the next round, and so upwards. */
  readonly isBack: boolean;
}

export interface Rails {
  readonly lanes: number;
  readonly rows: readonly { readonly lane: number; readonly pieces: readonly Piece[] }[];
}

interface Reader {
  readonly row: number;
  readonly isSide: boolean;
}

export function layOutRails(graph: readonly GraphRow[]): Rails {
  const readers = new Map<string, Reader[]>(graph.map(({ key }) => [key, []]));
  for (const [row, { reads }] of graph.entries()) {
    for (const [key, kind] of reads) readers.get(key)?.push({ row, isSide: kind === "side" });
  }
  const rows = graph.map(() => ({ lane: 0, pieces: [] as Piece[] }));
  /** For each lane, the last row that it is taken for. */
  const takenUntil: number[] = [];
  for (const [row, { key }] of graph.entries()) {
    const later = readers.get(key)!.filter((reader) => reader.row > row);
    // A row goes on in a lane that ends in it, so that a chain of steps is a straight line.
    const ending = takenUntil.indexOf(row);
    const lane = ending >= 0 ? ending : freeLane(takenUntil, row);
    takenUntil[lane] = later.at(-1)?.row ?? row;
    rows[row]!.lane = lane;
    addEdges(rows, row, later, lane, false);
  }
  const first = takenUntil.length;
  const backUntil: number[] = [];
  for (const [row, { key }] of graph.entries()) {
    const earlier = readers.get(key)!.filter((reader) => reader.row <= row);
    if (earlier.length === 0) continue;
    const lane = freeLane(backUntil, earlier[0]!.row);
    backUntil[lane] = row;
    addEdges(rows, row, earlier.reverse(), first + lane, true);
  }
  return { lanes: first + backUntil.length, rows };
}

function freeLane(takenUntil: readonly number[], row: number): number {
  const lane = takenUntil.findIndex((until) => until < row);
  return lane >= 0 ? lane : takenUntil.length;
}

/** `readers` has the nearest one first. A piece is a side's if only sides lie beyond it. */
function addEdges(
  rows: readonly { readonly pieces: Piece[] }[],
  from: number,
  readers: readonly Reader[],
  lane: number,
  isBack: boolean,
): void {
  const direction = isBack ? -1 : 1;
  const add = (row: number, shape: Piece["shape"], isSide: boolean): void => {
    rows[row]!.pieces.push({ lane, shape, isSide, isBack });
  };
  let at = from;
  for (const [index, reader] of readers.entries()) {
    const isSide = readers.slice(index).every((it) => it.isSide);
    for (; at !== reader.row; at += direction) add(at, at === from ? "out" : "through", isSide);
    add(at, at === from ? "loop" : "in", reader.isSide);
  }
}
