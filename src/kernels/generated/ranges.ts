/** Made of ../assembly/ranges.ts by `npm run kernels`. */

import type { KernelCode } from "../slot-memory.ts";

export const code: KernelCode = {
  name: "ranges",
  base64: [
    "AGFzbQEAAAABCgFgBn9/f39/fwACEgEDZW52Bm1lbW9yeQIDAYCABAMCAQAHFwIKZmluZFJhbmdlcwAABm1lbW9yeQIA",
    "CowCAYkCAQ1/A0AgCiAAQQJ0SQRAIAIgCmooAgAgASAKaigCACIMayELQQAhCSAFIQYDQCAGIAlLBEAgBCAGIAlqQQF2",
    "Ig1BAnRqIQcgBiIIIA1zIREgCyAEIAcoAgRqIAQgBygCAGoiDmsiDyALIA9JGyEQQQAhBwJAA0AgByAQSQRAIAcgByAM",
    "av0ABAAgByAOav0ABAD9JP1kIhJoaiEGIBINAiAHQRBqIQcMAQsLIAchBgsgCCARQQAgBiAQSQR/IAYgDGotAAAgBiAO",
    "ai0AAEkFIAsgD0kLayIHcXMhBiAJIAkgDUEBanMgB0F/c3FzIQkMAQsLIAMgCmogCTYCACAKQQRqIQoMAQsLCw==",
  ].join(""),
};
