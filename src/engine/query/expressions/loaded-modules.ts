/** What the loader of a job knows about its captured values, beyond the text of its bundle. */

export interface LoadedModule {
  /** Set if it is proven that no function of the job changes what any of them has captured. */
  readonly isSealed?: boolean;
  /**
   * For a job without a text: all its functions. Undefined if it may have code that is not listed.
   */
  readonly functions?: () => readonly object[] | undefined;
  /** For a runtime without an inspector: evaluates a name at the top level of the module. */
  readonly read?: ((name: string) => unknown) | undefined;
}

/** By bundle. */
export const loadedModules: WeakMap<object, LoadedModule> = new WeakMap();

/** The exports from which the loader learns `isSealed` and `read`. */
export const SEALED_EXPORT = "__sheafIsSealed";
export const READ_EXPORT = "__sheafRead";
