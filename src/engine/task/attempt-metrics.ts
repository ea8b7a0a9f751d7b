/**
 * The metrics that a slot collects for each attempt, whether it succeeds or fails.
 */

export interface AttemptMetrics {
  /**
   * The time from the request to run the attempt until its result. It includes the three times
   * below.
   */
  readonly elapsedMs: number;
  /** The time for downloading the attempt's input from another step. */
  readonly fetchMs: number;
  /** The time for collecting garbage. */
  readonly gcMs: number;
  /** The time for writing or uploading the attempt's output. */
  readonly writeMs: number;
  /** The peak size of the attempt's buffers. */
  readonly memoryBytes: number;
  /** The number of runs that the attempt wrote because its memory was full. */
  readonly spills: number;
  /** Set if an attempt of a dataset has succeeded. */
  readonly operators?: readonly OperatorMetrics[] | undefined;
}

/** The most operators of a step that are measured. */
export const OPERATORS_MAX = 100;

/** Storing the records of an operator counts as another one, whose id is greater by this. */
export const STORE_ID = 2 ** 20;

export interface OperatorMetrics {
  /** See `StepOperator.id`. */
  readonly id: number;
  /** The rows that it gave. */
  readonly rows: number;
  readonly micros: number;
  /** For a scan with a filter: see `ScanFilter.counts`. */
  readonly groups?: number | undefined;
  readonly skippedGroups?: number | undefined;
  readonly skippedRows?: number | undefined;
}

const SUMMED = ["rows", "micros", "groups", "skippedGroups", "skippedRows"] as const;

/** Adds the metrics of equal operators, in new objects. */
export function addOperatorMetrics(
  sums: readonly OperatorMetrics[] | undefined,
  more: readonly OperatorMetrics[],
): OperatorMetrics[] {
  const all = new Map(sums?.map((it) => [it.id, it]));
  for (const each of more) {
    const sum = { ...(all.get(each.id) ?? { id: each.id, rows: 0, micros: 0 }) };
    for (const name of SUMMED) if (each[name]) sum[name] = (sum[name] ?? 0) + each[name];
    all.set(each.id, sum);
  }
  return [...all.values()].slice(0, OPERATORS_MAX);
}
