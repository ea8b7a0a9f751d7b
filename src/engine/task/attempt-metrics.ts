/**
 * The metrics that a slot collects for each attempt, whether it succeeds or fails. Collecting them
 * costs nothing per record.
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
}
