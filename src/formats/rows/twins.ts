/** The names of the hidden fields that carry columns verbatim (`engine/query/physical/schema/verbatim.ts`). */

const PREFIX = "\0verbatim ";

export function twinOf(name: string): string {
  return PREFIX + name;
}

export function isTwin(name: string): boolean {
  return name.startsWith(PREFIX);
}

/** The column that a field holds: its own, or that of which it is the twin. */
export function withoutTwin(name: string): string {
  return isTwin(name) ? name.slice(PREFIX.length) : name;
}
