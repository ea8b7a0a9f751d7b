/** The kinds of errors in each suite of tests. */

import { tests } from "./tables.ts";

export default tests
  .filter(({ error }) => error !== null)
  .map(({ test, error }) => ({
    suite: test.split(" > ")[0],
    kind: `${error!.type}: ${error!.message.replace(/\d+/g, "N")}`,
  }))
  .groupBy("suite", "kind")
  .count();
