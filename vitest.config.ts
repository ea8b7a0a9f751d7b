/**
 * The tests that need no Docker, Hadoop or Node for Windows, in two tiers. `npm test` runs the quick
 * one, `npm run test:slow` the other, and `npm run test:all` both. `npm test -- PATH...` runs the
 * tests of these paths, whatever their tier is.
 */

import { readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join, relative, sep } from "node:path";
import process from "node:process";
import { globSync } from "tinyglobby";
import { defineConfig } from "vitest/config";
import { BaseSequencer, parseCLI, type TestSpecification } from "vitest/node";
import { TIMEOUTS } from "./test/support/timeouts.ts";

/** The quick tier has every layer, needs only npm's packages, and takes at most three minutes. */
const QUICK = [
  "{src,bench}/**",
  "test/{architecture,optimizer,raft,replica,scheduler,storage}/**",
  "test/docs/{environment,limits,links,metrics,reference}.test.ts",
  "test/examples/{every-example,word-count}.test.ts",
  "test/integration/{counters,odd-names,secondary-sort}.test.ts",
  "test/simulation/same-seed.test.ts",
  "test/cluster/leader-killed.test.ts",
];
/** Tests of the slow tier that the quick one runs too, with fewer cases (`SHEAF_TEST_SHORT`). */
const SHORTENED = ["test/integration/dataset-{batches,equality}.test.ts"];
/** Tests in those places that take long, or need another program. */
const NOT_QUICK = [
  "src/formats/**/{*-splits,text-matching}.test.ts",
  "src/files/**/{s3-committer,run-transfer,object-source,output-publish,unpack}.test.ts",
  "src/cluster/**/{attacks,command-codec,command-queue,follow-job,fetch-over-network}.test.ts",
  "src/{api,cli}/**/{distinct-words,init-command}.test.ts",
  "test/architecture/{kernels,lazy}.test.ts",
  "test/replica/group-of-three.test.ts",
  "test/scheduler/{scale,random-commands}.test.ts",
  "test/storage/faults.test.ts",
];

/** Folders with tests of one part in one thread. The others start processes, and take seconds. */
const SHORT = /^(src|bench|test\/(architecture|docs|examples|raft|replica|scheduler))\//;
/** Tests that take up to minutes. */
const LONGEST = /^test\/(spark|package|simulation|pages|cluster)\/|equality|batches/;
/** What changes its process, or measures it, needs one of its own. */
const NEEDS_PROCESS = new RegExp(
  [
    ...[/\bvi\.mock\(/, /\bprocess\.env(\.\w+|\[.+\]) = /, /\bgoWithout\(/],
    ...[/\bbucket\.enter\(/, /\bgetHeapStatistics\(/, /\bsetFlagsFromString\(/],
    // Playwright makes `fs.closeSync` read the clock, which a cache takes for a job's doing.
    /\btest-browser\.ts/,
  ]
    .map(({ source }) => source)
    .join("|"),
);

/** Tests of what kernels do, which run a second time without kernels. */
const KERNELS = new RegExp(
  "^src/(kernels|engine/(shuffle|task(?!/read/archive)|stream|query/operators/hash-shuffle)|files/commit/part|api/words|formats/(csv|json))/|" +
    "^test/integration/(combiner-results|dataset-equality|equality|secondary-sort)",
);

/** Tests start thousands of threads, which share a cache, also in tests with another home folder. */
const CACHE =
  process.env.SHEAF_CACHE ?? join(tmpdir(), `sheaf-tests-cache-${process.getuid?.() ?? ""}`);

const find = (patterns: readonly string[], ignore: readonly string[]): string[] =>
  globSync(patterns, { cwd: import.meta.dirname, ignore }).filter((it) => it.endsWith(".test.ts"));
const all = find(
  ["{src,test,bench}/**"],
  ["**/node_modules/**", "test/{docker,spark/hadoop,windows}/**"],
);
const quick = find(QUICK, ["**/node_modules/**", ...NOT_QUICK]);
const { filter: namedPaths, options } = parseCLI(["vitest", ...process.argv.slice(2)]);
const tier = namedPaths.length > 0 ? "named" : options.mode === "slow" ? "slow" : "quick";
const files = {
  named: all,
  quick: [...quick, ...find(SHORTENED, [])],
  slow: all.filter((path) => !quick.includes(path)),
}[tier];

/**
 * Each project starts processes of its own, which import much of src/ again, so there are few. They
 * run in the order of their names.
 */
const KINDS = ["alone", "shared"] as const;

function kindOf(path: string): (typeof KINDS)[number] {
  const text = readFileSync(join(import.meta.dirname, path), "utf8");
  return NEEDS_PROCESS.test(text) ? "alone" : "shared";
}

/** In each project the short files come last, so that the end leaves no core without work. */
class LongestFirst extends BaseSequencer {
  override async sort(specifications: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(specifications);
    const projects = [...new Set(sorted.map(({ project }) => project))];
    const rankOf = ({ moduleId }: TestSpecification): number => {
      const path = relative(import.meta.dirname, moduleId).replaceAll(sep, "/");
      return LONGEST.test(path) ? 0 : SHORT.test(path) ? 2 : 1;
    };
    return sorted.sort(
      (a, b) => projects.indexOf(a.project) - projects.indexOf(b.project) || rankOf(a) - rankOf(b),
    );
  }
}

const SETUP_FILES = ["compile-cache.ts", "equal-bytes.ts", "fixed-seed.ts"].map((name) =>
  join(import.meta.dirname, "test/support", name),
);

function projectOf(kind: string, paths: readonly string[], settings: Record<string, string> = {}) {
  return {
    // With `extends`, vitest would load this file again for each project.
    extends: false,
    root: import.meta.dirname,
    test: {
      ...TIMEOUTS,
      // Tests wait for timers and processes half of their time; four at once fill two cores.
      maxWorkers: 4,
      setupFiles: SETUP_FILES,
      name: `${kind}${"SHEAF_KERNELS" in settings ? " without kernels" : ""}`,
      include: paths.toSorted(),
      isolate: kind === "alone",
      // What tests start by the name "node", as users do, is this one.
      // What tests start keeps no history in the folder of whoever runs them.
      env: {
        PATH: [dirname(process.execPath), process.env.PATH].join(delimiter),
        SHEAF_HISTORY: "off",
        SHEAF_TEST_SHORT: process.env.SHEAF_TEST_SHORT ?? (tier === "quick" ? "1" : ""),
        SHEAF_CACHE: CACHE,
        NODE_COMPILE_CACHE: join(import.meta.dirname, "node_modules/.cache/compiled"),
        ...settings,
      },
      experimental: {
        // Node reads TypeScript by itself, which is faster.
        viteModuleRunner: false,
        // It serves only the mocks of modules.
        nodeLoader: kind === "alone",
      },
    },
  };
}

export default defineConfig({
  test: {
    // The quick tier prints only failures and the totals.
    reporters: tier === "quick" ? ["minimal"] : ["default"],
    silent: "passed-only",
    sequence: { sequencer: LongestFirst },
    projects: KINDS.flatMap((kind) => {
      const ofKind = (paths: readonly string[]) => paths.filter((path) => kindOf(path) === kind);
      const again = tier === "quick" ? [] : all.filter((path) => KERNELS.test(path));
      return [
        projectOf(kind, ofKind(files)),
        projectOf(kind, ofKind(again), { SHEAF_KERNELS: "off" }),
      ].filter(({ test }) => test.include.length > 0);
    }),
  },
});
