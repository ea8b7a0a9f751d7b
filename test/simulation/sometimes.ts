/**
 * The events that must occur in some of many runs. Otherwise the simulator proves nothing about
 * them. They include each kind of fault, and the rare states in which bugs hide.
 */

export const EXPECTED_EVENTS = [
  // The network
  "message lost",
  "message doubled",
  "message late",
  "message overtaken",
  "message cut off",
  "connection broken",
  "links cut both ways",
  "links cut one way",
  "links flap",
  "connections of a master broken",
  // Masters and their disks
  "master killed",
  "master loses power",
  "all masters lose power",
  "master stopped",
  "master ends in order",
  "master slow",
  "clock jumps",
  "clock fast",
  "clock slow",
  "write torn",
  "full disk",
  "failed fsync",
  "disk slow",
  "file rots",
  "disk lost",
  "damage found",
  "damage covered",
  "recovery over",
  "vote forgotten",
  "question to a leader that was followed",
  // The group
  "leader elected",
  "two candidates",
  "two leaders at once",
  "reign cut short",
  "lead handed over",
  "stepped down with entries in flight",
  "entries truncated",
  "failover during a commit",
  "crash during a sync",
  "snapshot made",
  "snapshot installed",
  "snapshot installed during appends",
  "snapshot overtaken by its entries",
  "snapshot interrupted",
  "member replaced",
  "replacement gone on with",
  "replacement during an election",
  "two replacements at once",
  "learners alone with the leader",
  // Workers
  "worker killed",
  "worker stopped",
  "worker slow",
  "worker given up",
  "worker cut off from a worker",
  "zombie refused",
  "zombie wrote a part",
  "running attempt adopted",
  "end told again",
  "output gone",
  "region corrupt",
  "region out of reach",
  "map output lost",
  "map output taken over",
  "map assigned beyond the slots",
  "map near its input",
  "map far from its input",
  "backup made",
  "backup won",
  "attempt lost a race",
  "attempt failed by its code",
  "attempt preempted",
  "late command had no effect",
  // Jobs
  "job succeeded",
  "job failed",
  "job cancelled",
  "job of several steps",
  "graph succeeded",
  "steps at the same time",
  "graph resumed by another leader",
  "files of a lost worker kept",
  "sample read",
  "job resumed by another leader",
  "job published and not recorded",
  "part published again",
  "submission repeated",
  "submission of an unknown end",
  "read refused without a quorum",
  "history judged",
] as const;

export type ExpectedEvent = (typeof EXPECTED_EVENTS)[number];

export class Sometimes {
  readonly #counts = new Map<ExpectedEvent, number>();

  saw(sight: ExpectedEvent): void {
    this.#counts.set(sight, (this.#counts.get(sight) ?? 0) + 1);
  }

  count(sight: ExpectedEvent): number {
    return this.#counts.get(sight) ?? 0;
  }

  /** Adds the counts of another run. */
  add(counts: Readonly<Partial<Record<ExpectedEvent, number>>>): void {
    for (const sight of EXPECTED_EVENTS) {
      const more = counts[sight] ?? 0;
      if (more > 0) this.#counts.set(sight, this.count(sight) + more);
    }
  }

  get counts(): Readonly<Record<ExpectedEvent, number>> {
    return Object.fromEntries(EXPECTED_EVENTS.map((sight) => [sight, this.count(sight)])) as Record<
      ExpectedEvent,
      number
    >;
  }

  /** The events that were never seen. */
  get missing(): readonly ExpectedEvent[] {
    return EXPECTED_EVENTS.filter((sight) => this.count(sight) === 0);
  }
}
