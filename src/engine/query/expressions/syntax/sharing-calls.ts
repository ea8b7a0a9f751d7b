/** What operators and standard functions share between their operands and their results. */

/** These keep nothing of their arguments, and their result is new throughout. */
export const DETACHES: RegExp = /^(Date|RegExp|structuredClone|Object\.keys|console\.\w+)$/;
/** These make a new container for the parts of their argument. */
export const COPIES: RegExp = /^(Set|Map|Array\.from|Object\.(values|entries|fromEntries))$/;
export const KEEPS_ELEMENTS: RegExp = /^(slice|filter|toSorted|toReversed)$/;
export const GIVES_ELEMENT: RegExp = /^(get|at|find|findLast)$/;
/** These nodes neither change their operands nor hand them on. */
export const ONLY_LOOKS: RegExp =
  /^((Unary|Binary)Expression|(ForIn|Switch|Expression)Statement|ExportSpecifier)$/;
