/** The part of the `WebAssembly` API that kernels use, because Node's types do not have it. */

interface Memory {
  readonly buffer: SharedArrayBuffer;
  /** Returns how many it had. */
  grow(pages: number): number;
}

interface WebAssemblyApi {
  readonly Memory: new (options: { initial: number; maximum: number; shared: true }) => Memory;
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (
    module: object,
    imports: { env: { memory: Memory; abort?(): void } },
  ) => { readonly exports: object };
}

export type WebAssemblyMemory = Memory;

export const webAssembly: WebAssemblyApi = (
  globalThis as unknown as { WebAssembly: WebAssemblyApi }
).WebAssembly;
