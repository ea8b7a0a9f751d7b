/**
 * Checks quickly whether a file may have decorators. Only a parser can tell for certain.
 */

/** The extensions of TypeScript files. */
export const TYPESCRIPT = /\.[cm]?tsx?$/;
/**
 * The places where a decorator may begin. An "@" in a doc comment does not match, because a star is
 * before it.
 */
const DECORATOR = /(?:^|[;{}(),]|\*\/|\b(?:export|default))[ \t]*@[\p{ID_Start}$_(]/mu;

/** Whether a TypeScript file may have a decorator. */
export function hasDecorator(path: string, text: string): boolean {
  return TYPESCRIPT.test(path) && DECORATOR.test(text);
}
