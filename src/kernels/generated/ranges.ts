/** Made of ../assembly/ranges.ts by `npm run kernels`. */

import type { KernelCode } from "../slot-memory.ts";

export const code: KernelCode = {
  name: "ranges",
  base64: [
    "AGFzbQEAAAABCgFgBn9/f39/fwACEgEDZW52Bm1lbW9yeQIDAYCABAMCAQAHFwIKZmluZFJhbmdlcwAABm1lbW9yeQIA",
    "CpMCAZACAQ1/IANBACAAQQJ0/AsAIAVFBEAPC0EBQR8gBWdrdCEQA0AgEARAQQAhEQNAIBEgAEECdEkEQCAEIAQgAyAR",
    "aiILKAIAIgogEGoiBiAFIAUgBksbIglBAnRqIgZBBGsoAgBqIQ8gAiARaigCACABIBFqKAIAIhJrIg4gBCAGKAIAaiAP",
    "ayINIA0gDksbIQxBACEGAkADQCAGIAxJBEAgBiAGIBJq/QAEACAGIA9q/QAEAP0k/WQiCGhqIQcgCA0CIAZBEGohBgwB",
    "CwsgBiEHCyALIAogCSAHIBJqLQAAIAcgD2otAABrIA4gDWsgByAMSRtBAEgbNgIAIBFBBGohEQwBCwsgEEEBdiEQDAEL",
    "Cws=",
  ].join(""),
};
