/** Made of ../assembly/keyed-lines.ts by `npm run kernels`. */

import type { KernelCode } from "../slot-memory.ts";

export const code: KernelCode = {
  name: "keyed-lines",
  base64: [
    "AGFzbQEAAAABDwJgBH9/f38Bf2ACf38BfwISAQNlbnYGbWVtb3J5AgMBgIAEAwMCAAEHIgMIZmluZEVuZHMAAApjb3Vu",
    "dExpbmVzAAEGbWVtb3J5AgAKigICogECBH8BeyADIQQDQCAAIAFJBEAgAP0ABAAiCP0MCgoKCgoKCgoKCgoKCgoKCv0j",
    "IAggAv0P/SP9UP1kIQUDQCAFBEAgASAAIAVoaiIHSwRAAn8gBiAHIAYbIgYgBy0AAEEKRw0AGiAEIAY2AgAgBCAHNgIE",
    "IARBCGohBEEACyEGIAUgBUEBa3EhBQwCCwsLIABBEGohAAwBCwsgBCADa0EDdgtkAQJ/A0AgAEEQaiICIAFNBEAgAyAA",
    "/QAEAP0MCgoKCgoKCgoKCgoKCgoKCv0j/WRpaiEDIAIhAAwBCwsDQCAAIAFJBEAgA0EBaiADIAAtAABBCkYbIQMgAEEB",
    "aiEADAELCyADCw==",
  ].join(""),
};
