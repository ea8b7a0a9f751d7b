/**
 * The examples of the package as jobs for a cluster, with small inputs and the output of the
 * sequential executor.
 */

import { join, relative } from "node:path";
import type { RunFolder } from "../../integration/support/run-folder.ts";

const EXAMPLES = join(import.meta.dirname, "../../../examples");

/** An example and how it is run. */
export interface ClusterExample {
  readonly name: string;
  /** A path below `examples/data`. If undefined, the input is the text of the test's folder. */
  readonly input: string | undefined;
  readonly params: Readonly<Record<string, string>>;
}

export const CLUSTER_EXAMPLES: readonly ClusterExample[] = [
  { name: "word-count", input: undefined, params: {} },
  { name: "grep", input: undefined, params: { pattern: "abc" } },
  { name: "url-access-count", input: "access_log", params: {} },
  { name: "reverse-links", input: "site", params: { base: "https://example.org/" } },
  { name: "term-vector-per-host", input: "pages.ndjson", params: { terms: "3" } },
  { name: "inverted-index", input: undefined, params: {} },
  { name: "sort", input: undefined, params: {} },
  { name: "secondary-sort", input: "weather.txt", params: { top: "3" } },
  { name: "top-n", input: undefined, params: {} },
  { name: "tf-idf", input: undefined, params: {} },
  { name: "page-rank", input: "links.txt", params: { iterations: "3" } },
];

/** These, and the examples that read a crawl. */
export const ALL_EXAMPLES: readonly ClusterExample[] = [
  ...CLUSTER_EXAMPLES,
  ...["reverse-links", "inverted-index", "term-vector-per-host", "url-access-count"].map((name) => {
    return { name: `crawl/${name}`, input: "crawl.warc", params: {} };
  }),
];

/**
 * The example of a chaos seed. Successive seeds use successive examples. Odd seeds have one master
 * and even seeds three. The number of examples is odd, so each example runs with both.
 */
export function chaosExample(seed: number): ClusterExample {
  return CLUSTER_EXAMPLES[(seed - 1) % CLUSTER_EXAMPLES.length]!;
}

/** The job file of an example. */
export function exampleJob({ name }: ClusterExample): string {
  return join(EXAMPLES, `${name}.ts`);
}

/** The path of its input. */
export function exampleInput({ input }: ClusterExample, folder: RunFolder): string {
  return input === undefined ? folder.at("in") : join(EXAMPLES, "data", input);
}

/** Its params as flags. */
export function exampleFlags({ params }: ClusterExample): string[] {
  return Object.entries(params).flatMap(([name, value]) => ["--param", `${name}=${value}`]);
}

/** The parts of its output, by the sequential executor. */
export async function exampleParts(
  example: ClusterExample,
  folder: RunFolder,
): Promise<readonly string[]> {
  const { parts } = await folder.run({
    job: relative(folder.path, exampleJob(example)),
    inputs: [exampleInput(example, folder)],
    params: example.params,
    inline: true,
    splitBytes: 4096,
  });
  return parts;
}
