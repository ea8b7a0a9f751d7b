/**
 * Tells V8 that this thread is loading, as a browser does for a page. V8 then lets the heap grow
 * somewhat beyond its first limit. Otherwise each thread of a short run has one major collection,
 * which frees nothing, since the heap holds only code: that is 5 % of a TPC-H query at scale 1.
 *
 * Node has no call for it, so `node:ffi` calls V8's public API. Both are experimental. The names
 * of the symbols include their types, so a function that has changed is not found, and not called.
 */

import process from "node:process";

/** As compilers for Linux and macOS name `v8::Isolate::GetCurrent` and `SetIsLoading`. */
const GET_CURRENT = "_ZN2v87Isolate10GetCurrentEv";
const SET_IS_LOADING = "_ZN2v87Isolate12SetIsLoadingEb";
/** A slot leaves the mode between two attempts. Within one, V8 ignores it after some seconds. */
const LOADING_MS = 3000;

/** Only for a thread that is Sheaf's own. Without the API or the permission, it does nothing. */
export function enterLoadingMode(): void {
  const { emitWarning } = process;
  try {
    process.emitWarning = () => {};
    const { functions } = process.getBuiltinModule("node:ffi").dlopen(null, {
      [GET_CURRENT]: { arguments: [], return: "pointer" },
      [SET_IS_LOADING]: { arguments: ["pointer", "uint8"], return: "void" },
    });
    const isolate = functions[GET_CURRENT]();
    functions[SET_IS_LOADING](isolate, 1);
    setTimeout(() => functions[SET_IS_LOADING](isolate, 0), LOADING_MS).unref();
  } catch {
    // The thread only collects sooner.
  } finally {
    process.emitWarning = emitWarning;
  }
}
