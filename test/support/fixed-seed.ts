/**
 * Gives all property tests one seed, so that a commit passes or fails in the same way each time.
 * `SHEAF_TEST_SEED=random` searches other cases, and a number repeats the seed that a failure has
 * printed. Loaded before each test file.
 */

import process from "node:process";
import * as fc from "fast-check";

const { SHEAF_TEST_SEED: seed = "1" } = process.env;
if (seed !== "random") fc.configureGlobal({ seed: Number(seed) });
