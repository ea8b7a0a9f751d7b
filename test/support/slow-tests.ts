/** Some tests take a minute, and add little to a similar one. They run with `SHEAF_TEST_SLOW=1`. */

export const RUNS_SLOW_TESTS: boolean = process.env.SHEAF_TEST_SLOW === "1";
