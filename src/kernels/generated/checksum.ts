/** Made of ../assembly/checksum.ts by `npm run kernels`. */

import type { KernelCode } from "../slot-memory.ts";

export const code: KernelCode = {
  name: "checksum",
  base64: [
    "AGFzbQEAAAABCQFgBH9/f38BfwISAQNlbnYGbWVtb3J5AgMBgIAEAwIBAAcUAgdzaG9ydGVuAAAGbWVtb3J5AgAKmgIB",
    "lwIBA38gACABIABrQbAJa0FwcWohBCADQQBBsAn8CwAgAyACQX9zNgIAA0AgACAESQRAQYCAASAEIABrIgIgAkGAgAFL",
    "GyEGQQAhAgNAIAIgBkkEQCACIANqIgUgACACav0ABAAgBf0ABAAgBf0ABOQC/VEgBf0ABNQDIAX9AATsBP1R/VH9Uf0L",
    "BLAJIAJBEGohAgwBCwsgAyADIAZqQbAJ/AoAACAAQYCAAWohAAwBCwsgA0GwCWpBAEGwCfwLAEEAIQADQCAAIAEgBGtJ",
    "BEAgACADaiICIAAgBGr9AAQAIAL9AAQAIAL9AATkAv1RIAL9AATUAyAC/QAE7AT9Uf1R/VH9CwQAIABBEGohAAwBCwsg",
    "ASAEaws=",
  ].join(""),
};
