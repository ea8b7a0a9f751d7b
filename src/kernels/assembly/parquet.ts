/**
 * The kernels for the pages of Parquet files. They have a memory of their own, in which the caller
 * places everything (`../page-memory.ts`). They may write up to 128 bytes after their output.
 */

export { floatBounds, textBounds, wholeBounds } from "./parquet/bounds";
export { addNumbers, addTexts, areFit, measureTexts, pack, spanOfTexts } from "./parquet/cells";
export { codeNumbers, codeTexts } from "./parquet/dictionary";
export {
  countLevels,
  findBounds,
  findRows,
  placeTexts,
  spreadCodes,
  spreadWords,
} from "./parquet/levels";
export {
  fromBigEndian,
  fromFloat,
  fromInt32,
  fromInt64,
  fromInt96,
  fromPadded,
  fromTicks,
  gather,
  scale,
} from "./parquet/numbers";
export { decodeRuns } from "./parquet/runs";
export { gatherRows, selectCodes, selectKeys } from "./parquet/selection";
// An exported loop stays a function, which keeps its variables in registers.
export { compress, takeAny, takeWords, uncompress } from "./parquet/snappy";
export { structNumbers } from "./parquet/thrift";
export { spellUuids } from "./parquet/uuids";
