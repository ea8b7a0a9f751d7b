/**
 * Objects that all copies of Sheaf in a process share. There may be several copies: tsx loads one
 * for `require` and one for `import`, and each package of a workspace may have its own.
 */

/**
 * Returns the shared object with this name. The first copy of Sheaf that needs it creates it. Later
 * versions of Sheaf must not change its shape, because copies of different versions may share it.
 */
export function oneInProcess<T extends object>(name: string, make: () => T): T {
  const shared = globalThis as unknown as Record<symbol, T | undefined>;
  const key = Symbol.for(`sheaf: ${name}`);
  shared[key] ??= make();
  return shared[key];
}
