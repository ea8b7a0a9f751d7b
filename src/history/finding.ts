/**
 * A finding explains why a run was slow or failed, estimates the lost time, and gives advice. The
 * rules that produce findings read only a `RunRecord`, so they work in browsers, too.
 */

/** Text, parts of which are shown as code or in bold. */
export type RichText = readonly (
  | string
  | { readonly code: string }
  | { readonly strong: string }
)[];

export interface Finding {
  /** The rule that found it, such as `hot-key`. */
  readonly rule: string;
  /** An estimate of the time that it cost. Findings are sorted by it. */
  readonly costMs: number;
  /** A few words for the list of runs: `slow: one key`. */
  readonly remark: string;
  /** Up to three sentences: cause, cost, what to change. */
  readonly sentences: readonly RichText[];
}
