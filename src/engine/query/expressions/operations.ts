/** What the operators of an expression compute, but for those that select an operand. */

/** The operands may have any type. "`" joins the two parts of a template string. */
export const BINARY: Readonly<Record<string, (a: number, b: number) => unknown>> = {
  "+": (a, b) => a + b,
  "-": (a, b) => a - b,
  "*": (a, b) => a * b,
  "/": (a, b) => a / b,
  "%": (a, b) => a % b,
  "**": (a, b) => a ** b,
  "&": (a, b) => a & b,
  "|": (a, b) => a | b,
  "^": (a, b) => a ^ b,
  "<<": (a, b) => a << b,
  ">>": (a, b) => a >> b,
  ">>>": (a, b) => a >>> b,
  "<": (a, b) => a < b,
  "<=": (a, b) => a <= b,
  ">": (a, b) => a > b,
  ">=": (a, b) => a >= b,
  "===": (a, b) => a === b,
  "!==": (a, b) => a !== b,
  // biome-ignore lint/suspicious/noDoubleEquals: it is the user's operator
  "==": (a, b) => a == b,
  // biome-ignore lint/suspicious/noDoubleEquals: it is the user's operator
  "!=": (a, b) => a != b,
  "`": (a, b) => `${a}${b}`,
  "[]": (a: unknown, b) => (a as unknown[])[b],
  in: (a, b: unknown) => a in (b as object),
};

export const UNARY: Readonly<Record<string, (a: number) => unknown>> = {
  "!": (a) => !a,
  "-": (a) => -a,
  "+": (a) => +a,
  "~": (a) => ~a,
  typeof: (a) => typeof a,
};
