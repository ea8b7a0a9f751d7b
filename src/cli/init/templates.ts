/**
 * The files of a new project, as `sheaf init` writes them: a word count, its test, and the
 * configuration. `npm install`, `npm start`, `npm test` and `npm run check` work at once on every
 * supported Node version.
 */

/** The values that are filled into the templates. */
export interface TemplateFacts {
  /** The name of the project, for package.json. */
  readonly name: string;
  /** The dependency spec for Sheaf: a version, a URL, or `file:` and a path. */
  readonly sheaf: string;
  /** The tool versions by package name. Sheaf uses the same ones, so they work together. */
  readonly versions: Readonly<Record<string, string>>;
}

/** Each file's name and text, in the order in which a newcomer reads them. */
export function projectFiles(facts: TemplateFacts): ReadonlyMap<string, string> {
  const isGlobal = /^file:.*\/node_modules\/sheaf$/.test(facts.sheaf);
  return new Map([
    ["README.md", README],
    ["job.ts", JOB],
    ["job.test.ts", JOB_TEST],
    ["input.txt", INPUT],
    ["package.json", packageJson(facts)],
    ["tsconfig.json", TSCONFIG],
    [".gitignore", GITIGNORE],
    ...(isGlobal ? [[".npmrc", NPMRC] as const] : []),
  ]);
}

/**
 * To link the folder of Sheaf, npm would change the permissions of the program in it. Only the
 * owner of the program may do that.
 */
const NPMRC = `; Sheaf is installed for all users, and only its owner may link it: this makes npm copy it.
install-links=true
`;

/** The tools that a new project installs for its own checks. */
const TOOLS = ["@types/node", "typescript", "vitest"];

function packageJson({ name, sheaf, versions }: TemplateFacts): string {
  const content = {
    name,
    version: "0.0.0",
    private: true,
    type: "module",
    scripts: {
      start: "sheaf run job.ts input.txt -o out/counts.csv --overwrite",
      test: "vitest run",
      check: "tsc",
    },
    dependencies: { sheaf },
    devDependencies: Object.fromEntries(TOOLS.map((tool) => [tool, versions[tool] ?? "*"])),
  };
  return `${JSON.stringify(content, undefined, 2)}\n`;
}

const JOB = `// Counts words. "npm start" runs this job on input.txt and writes out/counts.csv.
import { from, text, words } from "sheaf";

// With text(), each line is a record. "npx sheaf peek FILE" prints the from() for a file of yours.
export default from(text())
  .flatMap((line) => words(line.toLowerCase()))
  .groupBy((word) => ({ word }))
  .count()
  .sortBy({ descending: "count" }, "word");
`;

const JOB_TEST = `import { testDataset } from "sheaf/testing";
import { expect, test } from "vitest";
import wordCount from "./job.ts";

test("word count: a word counts once for each time it occurs, in either case", async () => {
  const { output } = await testDataset(wordCount, { input: ["To be, or", "not to be"] });
  expect(output).toEqual([
    { word: "be", count: 2 },
    { word: "to", count: 2 },
    { word: "not", count: 1 },
    { word: "or", count: 1 },
  ]);
});
`;

const INPUT = `A sheaf is a bundle of grain, cut and tied in the field.
Many hands cut the grain, each in a row of its own;
many hands tie it, and each sheaf holds the grain of many rows.
Cut and tie, map and reduce: many hands, one harvest.
`;

const README = `# A job for Sheaf

This job counts words. Change it into your own.

    npm install       installs Sheaf, vitest and TypeScript
    npm start         runs job.ts on input.txt and writes the counts to out/counts.csv
    npm test          runs job.test.ts
    npm run check     checks the types

Next steps:

- Run it on your own files: \`npx sheaf run job.ts FILES... -o counts.csv\`.
- Change the calls in job.ts; then change the expected result in job.test.ts.
- \`npx sheaf run --help\` lists every option, with examples.
`;

const TSCONFIG = `{
  "compilerOptions": {
    "target": "esnext",
    "lib": ["esnext"],
    "module": "nodenext",
    "types": ["node"],
    "strict": true,
    "noUncheckedIndexedAccess": true,
    "verbatimModuleSyntax": true,
    "erasableSyntaxOnly": true,
    "allowImportingTsExtensions": true,
    "skipLibCheck": true,
    "noEmit": true
  },
  "include": ["*.ts"]
}
`;

const GITIGNORE = `node_modules/
out/
`;
