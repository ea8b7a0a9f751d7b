/**
 * The functions that the bundler puts around the operands of a comparison
 * (`engine/bundle/quick-code.ts`), and that the planner meets in a function's code.
 */

export const LEFT_OPERAND = "__sheafLeft";
export const RIGHT_OPERAND = "__sheafRight";
