/** The files of a cache, in a folder on a disk or below a URL. Each entry is a folder of files. */

/** A folder of the cache, as a listing shows it. */
export interface ListedEntry {
  readonly key: string;
  readonly bytes: number;
  readonly usedMs: number;
}

/** A file on this machine that goes into the cache, or comes from it. */
export interface OutsideFile {
  readonly path: string;
  readonly bytes: number;
  /** Whether it may share its bytes with the cache. A file that users get to see may not. */
  readonly mayLink: boolean;
}

/** Every method may throw. A file appears whole. */
export interface Place {
  /** Makes the cache. Throws if it cannot be used. */
  open(): Promise<void>;
  read(key: string, name: string): Promise<Buffer>;
  write(key: string, name: string, bytes: Uint8Array): Promise<void>;
  get(key: string, name: string, to: OutsideFile): Promise<void>;
  put(key: string, name: string, from: OutsideFile): Promise<void>;
  namesIn(key: string): Promise<string[]>;
  /** Notes that an entry was used, if the store can. */
  touch(key: string): void;
  remove(key: string): Promise<void>;
  list(): Promise<ListedEntry[]>;
  /** How many bytes may be written before the disk is nearly full. */
  roomBytes(): number;
}
