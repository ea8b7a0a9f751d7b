/**
 * Shortens the fault list of a failing run. It leaves out faults as long as the run still fails:
 * first halves of the list, then smaller and smaller parts (A. Zeller's ddmin).
 */

/** The most runs, because each is a whole simulation. */
const RUNS_MAX = 120;

/**
 * Returns a shorter list that still fails. `fails` runs the faults at these positions of the list.
 */
export async function shrink(
  count: number,
  fails: (faults: readonly number[]) => Promise<boolean>,
): Promise<readonly number[]> {
  let left = Array.from({ length: count }, (_, i) => i);
  let parts = 2;
  for (let runs = 0; left.length > 0 && runs < RUNS_MAX;) {
    const size = Math.ceil(left.length / parts);
    let isShorter = false;
    for (let from = 0; from < left.length && runs < RUNS_MAX; from += size) {
      const without = [...left.slice(0, from), ...left.slice(from + size)];
      runs++;
      if (!(await fails(without))) continue;
      left = without;
      parts = Math.max(2, parts - 1);
      isShorter = true;
      break;
    }
    if (isShorter) continue;
    if (size === 1) break;
    parts = Math.min(left.length, parts * 2);
  }
  return left;
}
