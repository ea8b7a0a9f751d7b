/**
 * The store of any path or URL. Slots use `remote-stores.ts` instead: they read and write a disk
 * synchronously, and should not load the code that finds and publishes its files.
 */

import { store as disk } from "./disk/disk.ts";
import { remoteStoreOf } from "./remote-stores.ts";
import type { Store } from "./store.ts";

export async function storeOf(path: string): Promise<Store> {
  return (await remoteStoreOf(path)) ?? disk;
}
