/**
 * Writes the code of a character or a class with its quantifier, for `matcher-writer.ts`.
 *
 * What always holds: a run after which the rest fails is paid for from the matcher's `budget`. So
 * a text that needs much backtracking goes to V8, which has shortcuts for it.
 */

import type { Term } from "../../../../../formats/text/lines/pattern-syntax.ts";
import { UNDECIDED } from "./wide-class.ts";

export interface Run extends Omit<Term, "atom"> {
  /** The names of the positions of its start and its end. */
  readonly at: string;
  readonly to: string;
  /** Set if the rest cannot match after a shorter run. It is then not lazy. */
  readonly isPossessive: boolean;
  /** Whether the rest may begin beyond ASCII. */
  readonly mayPrecedeWide: boolean;
  /** Whether the byte at `to` is ASCII, and matches. */
  readonly test: string;
  /** Moves `to` past some or all of such bytes; in a lazy run, of those at which the rest fails. */
  readonly skip: string;
  /** Matches the rest. */
  readonly rest: string;
}

const GIVE_UP = `{ places[1] = ${UNDECIDED}; return true; }`;

export function givingUp(position: string): string {
  return `if (${position} === ${UNDECIDED}) ${GIVE_UP}`;
}

function paying(size: string): string {
  return `if ((budget -= ${size}) < 0) ${GIVE_UP}`;
}

/** For a class that matches only ASCII. */
export function narrowRun(run: Run): string {
  const { at, to, min, max, test, skip, rest } = run;
  const start = `let ${to} = ${at} | 0;`;
  if (min === 1 && max === 1) return `${start} if (${to} < end && ${test}) { ${to}++; ${rest} }`;
  const hasRoom = max === Infinity ? "" : ` && ${to} - ${at} < ${max}`;
  const goesOn = `${to} < end${hasRoom} && ${test}`;
  const isEnough = `${to} - ${at} >= ${min}`;
  if (!run.isLazy)
    return `${start} ${skip} while (${goesOn}) ${to}++; ${backtracking(run, isEnough, `${to}--`)}`;
  const turn = `${skip} if (${isEnough}) { ${rest} } if (!(${goesOn})) break;`;
  return `${start} for (; ; ${to}++) { ${turn} } ${paying(`${to} - ${at}`)}`;
}

/**
 * For a class whose `WideClass` has the name `wide`. A run takes a surrogate pair as one character
 * only where it could not end between the halves.
 */
export function wideRun(run: Run, wide: string): string {
  const { at, to, min, max, isLazy, test, skip, rest } = run;
  const isUncounted = min <= 1 && max === Infinity;
  const takesPairs = isUncounted && !run.mayPrecedeWide;
  const back = `${to} = before(bytes, ${at}, ${to}, ${takesPairs})`;
  const [count, next] = [`${to}Count`, `${to}Next`];
  const isEnough = `${isUncounted ? `${to} - ${at}` : count} >= ${min}`;
  if (isUncounted && !isLazy)
    return `let ${to} = ${at} | 0; ${skip} while (${to} < end && ${test}) ${to}++;
      ${to} = ${wide}.past(bytes, ${to}, end);
      ${backtracking(run, isEnough, back)} ${givingUp(to)}`;
  const forth = `let ${to} = ${at} | 0, ${count} = 0;
    for (; ; ${count}++) {
      ${isLazy ? `${isUncounted ? skip : ""} if (${isEnough}) { ${rest} }` : ""}
      ${max === Infinity ? "" : `if (${count} === ${max}) break;`}
      const ${next} = ${wide}.next(bytes, ${to}, end, ${takesPairs}); ${givingUp(next)}
      if (${next} === ${to}) break;
      ${to} = ${next};
    }`;
  const turn = `${count}--, ${back}`;
  return forth + (isLazy ? paying(`${to} - ${at}`) : backtracking(run, isEnough, turn));
}

/** Tries the rest after the longest run, and then after each shorter one. */
function backtracking({ at, to, isPossessive, rest }: Run, isEnough: string, back: string): string {
  const head = isPossessive ? `if (${isEnough})` : `for (; ${isEnough}; ${back})`;
  return `const ${to}Size = ${to} - ${at}; ${head} { ${rest} } ${paying(`${to}Size`)}`;
}
