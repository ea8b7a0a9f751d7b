/**
 * The condition of a data folder. The replica decides from it whether the member can continue, and
 * `sheaf doctor` shows it to people.
 */

import type { Membership } from "../raft/log/log-entry.ts";

/** Damage in one file. */
export interface Fault {
  readonly file: string;
  /** What is wrong, worded to follow the name of the file in a sentence. */
  readonly what: string;
}

/** An incomplete write at the end of the log, left by a crash. None of it had been acknowledged. */
export interface TornTail {
  readonly file: string;
  readonly offset: number;
  readonly lostBytes: number;
}

/**
 * - `"new"`: nothing was ever acknowledged here
 * - `"intact"`: all acknowledged data is there. `covered` lists harmless damage: no data was lost,
 *   because a snapshot or a second copy has the same data
 * - `"damaged"`: acknowledged data is lost, or may be. The member must get it back from its group
 *   (`beginRecovery`), and must not vote before that
 */
export type FolderCondition =
  | { readonly kind: "new" }
  | {
      readonly kind: "intact";
      /** The folder was damaged before, and the member has not recovered yet. */
      readonly isRecovering: boolean;
      readonly tornTail: TornTail | undefined;
      readonly covered: readonly Fault[];
    }
  | {
      readonly kind: "damaged";
      readonly faults: readonly Fault[];
      /**
       * The last known membership of the group. It has no members if this member had not joined a
       * group yet.
       */
      readonly membership: Membership | undefined;
    };
