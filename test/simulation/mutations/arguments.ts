/**
 * The arguments of `node test/simulation/mutations/main.ts ...`.
 */

export interface HuntArguments {
  readonly firstSeed: number;
  readonly seeds: number;
  /** How many mutants are tested at once, each in a process of its own. */
  readonly jobs: number;
  /** Only mutations with this text in their name are tested. */
  readonly only: string;
}

const USAGE =
  "Usage: node test/simulation/mutations/main.ts [--seeds N] [--seed S] [--jobs J] [--only TEXT]";
const NAMES = ["--seeds", "--seed", "--jobs", "--only"];

/** Throws for unknown arguments. */
export function parseHuntArguments(words: readonly string[]): HuntArguments {
  const given = new Map<string, string>();
  for (let i = 0; i < words.length; i += 2) {
    const [name, value] = [words[i]!, words[i + 1]];
    if (!NAMES.includes(name) || value === undefined) throw new Error(USAGE);
    given.set(name, value);
  }
  const count = (name: string, otherwise: number): number => {
    const number = Number(given.get(name) ?? otherwise);
    if (!Number.isSafeInteger(number) || number < 1) throw new Error(USAGE);
    return number;
  };
  return {
    firstSeed: count("--seed", 1),
    seeds: count("--seeds", 3000),
    jobs: count("--jobs", 1),
    only: given.get("--only") ?? "",
  };
}
