/** The kernels for arrays that JavaScript owns. They work on copies (`../staging.ts`). */

export {
  findInRange,
  findInTable,
  findRanks,
  keepMatched,
  markKeys,
  rangeOf,
  setBits,
} from "./vectors/key-ranks";
export { gather, scatter, toBuckets, toTargets } from "./vectors/moves";
export { narrow, unscale } from "./vectors/numbers";
export { listPlaces, measureTexts, packTexts, placeTexts } from "./vectors/texts";
