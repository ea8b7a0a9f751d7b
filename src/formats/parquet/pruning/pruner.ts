/**
 * Finds the rows of a file that a predicate cannot rule out: first by the statistics of each row
 * group, and then by those of its pages.
 *
 * What always holds: rows are not skipped if their statistics show a bad record among them.
 */

import type { ByteRange, ScanFilter, Verdict, Zone } from "../../../api/scan.ts";
import type { FileRooms } from "../pages/rooms.ts";
import type { ParquetField, ParquetFile, RowGroup } from "../parquet-file.ts";
import { RowSelector } from "./row-selector.ts";
import { zoneOf } from "./zones.ts";

/** The rows [start, end) of a row group. */
export type RowRange = readonly [start: number, end: number];

/** In a smaller group, the statistics of pages cost about as much as they can save. */
const PAGED_BYTES_MIN = 32 * 1024;
/** For a smaller file, it does not pay to compile tests of columns. */
const SELECTED_ROWS_MIN = 16_384;

export class Pruner {
  readonly #file: ParquetFile;
  readonly #fields: readonly ParquetField[];
  readonly #tested: readonly ParquetField[];
  readonly #filter: ScanFilter;
  readonly #verdicts = new Map<RowGroup, Verdict>();

  constructor(file: ParquetFile, fields: readonly ParquetField[], filter: ScanFilter) {
    this.#file = file;
    this.#fields = fields;
    this.#tested = fields.filter(({ name }) => filter.fields.includes(name));
    this.#filter = filter;
  }

  selector(rooms: FileRooms): RowSelector | undefined {
    const tests = this.#file.rows < SELECTED_ROWS_MIN ? undefined : this.#filter.tests?.();
    return tests?.length
      ? new RowSelector(
          tests,
          this.#fields.map(({ name }) => name),
          rooms,
        )
      : undefined;
  }

  verdictOn(group: RowGroup): Verdict {
    if (!this.#verdicts.has(group)) {
      const verdict = this.#hasBadRecord(group) ? "all" : this.#filter.judge(this.#zonesOf(group));
      this.#verdicts.set(group, verdict);
    }
    return this.#verdicts.get(group)!;
  }

  /**
   * The bytes of the groups without matches at both ends of the file. For a file that has no useful
   * order, it judges only two groups.
   */
  skippedEnds(): ByteRange[] {
    const { groups } = this.#file;
    const isRead = (group: RowGroup) => this.verdictOn(group) !== "none";
    const first = groups.findIndex(isRead);
    const ends =
      first < 0
        ? [groups]
        : [groups.slice(0, first), groups.slice(groups.findLastIndex(isRead) + 1)];
    return ends.filter((it) => it.length > 0).map((it) => [it[0]!.start, it.at(-1)!.end]);
  }

  /** The parts of `rows` that may have matches, in ascending order. */
  async rangesIn(group: RowGroup, rows: RowRange): Promise<RowRange[]> {
    const verdict = this.verdictOn(group);
    if (verdict === "none") return [];
    if (verdict === "all" || !this.#mayBeClustered(group)) return [rows];
    const ranges = await this.#byPages(group, rows);
    // A nested column can seek only once.
    const isNested = this.#fields.some(({ column }) => column?.isNested);
    return isNested && ranges.length > 1 ? [[ranges[0]![0], ranges.at(-1)![1]]] : ranges;
  }

  #zonesOf(group: RowGroup): Map<string, Zone | undefined> {
    return new Map(this.#tested.map((field) => [field.name, this.#file.zoneOf(group, field)]));
  }

  #hasBadRecord(group: RowGroup): boolean {
    return this.#fields.some(({ column, isOptional }) => {
      const needsValues = column && !isOptional && !column.isNested && column.node.definition > 0;
      return needsValues && this.#file.statisticsIn(group, column).nulls;
    });
  }

  /** If the statistics decide nothing about three groups in a row, the data has no useful order. */
  #mayBeClustered(group: RowGroup): boolean {
    if (group.end - group.start < PAGED_BYTES_MIN) return false;
    const { groups } = this.#file;
    const first = Math.max(0, Math.min(groups.indexOf(group) - 1, groups.length - 3));
    const near = groups.slice(first, first + 3);
    return near.length < 3 || near.some((it) => this.verdictOn(it) !== "some");
  }

  async #byPages(group: RowGroup, [first, last]: RowRange): Promise<RowRange[]> {
    const [file, zones] = [this.#file, this.#zonesOf(group)];
    const flat = this.#tested.flatMap((it) => (it.column && zones.get(it.name) ? it : []));
    const pages = [];
    for (const { column } of flat) pages.push(await file.pageStatistics(group, column));
    const cursors = flat.map(() => 0);
    const ranges: [number, number][] = [];
    for (let start = first, end = last; start < last; start = end, end = last) {
      for (const [index, field] of flat.entries()) {
        const own = pages[index];
        if (own === undefined) continue;
        while (own[cursors[index]!]!.end <= start) cursors[index]!++;
        const page = own[cursors[index]!]!;
        zones.set(field.name, zoneOf(field, page, page.end - page.start, file.schema.writer));
        end = Math.min(end, page.end);
      }
      if (this.#filter.judge(zones) === "none") continue;
      if (ranges.at(-1)?.[1] === start) ranges.at(-1)![1] = end;
      else ranges.push([start, end]);
    }
    return ranges;
  }
}
