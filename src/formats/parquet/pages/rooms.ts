/**
 * The memory in which the columns of a file are decoded. All pages of a column use the same rooms
 * in turn, and then those of the thread's next split, because new memory costs more than decoding.
 */

import { PageMemory, Room } from "../../../kernels/page-memory.ts";
import { isSwitchedOff } from "../../../kernels/slot-memory.ts";
import type { DataPage } from "./data-page.ts";

/** The rooms of a leaf. */
export class Rooms {
  /** Bytes of the file. */
  readonly stored: Room;
  /** The fields of a structure in a header or a footer. */
  readonly header: Room;
  /** The current page: its bytes, its definition levels, and its indices or decoded values. */
  readonly page: Room;
  readonly levels: Room;
  readonly indices: Room;
  /** For a leaf in a struct: which rows of the page have a value. In a list: its repetitions. */
  readonly flags: Room;
  /** For a leaf in a list: which items of the current piece have a value. */
  readonly items: Room;
  /** For a leaf in a list: the first entry of each loaded row. */
  readonly starts: Room;
  /** The dictionary: its bytes, their bounds or spelt texts, and its numbers or places. */
  readonly dictionary: Room;
  readonly bounds: Room;
  readonly entries: Room;
  /** The current piece: its codes or its spelt texts, and its values. */
  readonly codes: Room;
  readonly values: Room;
  /** For the column test with the index of these rooms: the entries that pass. */
  readonly passes: Room;
  /** The page that the rooms hold. DuckDB writes pages of up to 100 MB, which splits share. */
  held: { readonly chunk: object; readonly start: number; readonly page: DataPage } | undefined;

  constructor(memory: PageMemory) {
    this.stored = new Room(memory);
    this.header = new Room(memory);
    this.page = new Room(memory);
    this.levels = new Room(memory);
    this.indices = new Room(memory);
    this.flags = new Room(memory);
    this.items = new Room(memory);
    this.starts = new Room(memory);
    this.dictionary = new Room(memory);
    this.bounds = new Room(memory);
    this.entries = new Room(memory);
    this.codes = new Room(memory);
    this.passes = new Room(memory);
    this.values = new Room(memory);
  }
}

/** The rooms that no reader uses. */
const spare: FileRooms[] = [];

/** The rooms of one reader. */
export class FileRooms {
  readonly #memory = new PageMemory();
  readonly #rooms: Rooms[] = [];
  #file: object | undefined;
  /** For lists of rows. */
  rows: Room = new Room(this.#memory);

  /** For the same file as before, the rooms still hold their pages. */
  static borrow(file: object): FileRooms {
    const last = spare.pop();
    const rooms = last && last.#memory.isSwitchedOff === isSwitchedOff() ? last : new FileRooms();
    if (rooms.#file !== file) {
      rooms.#file = file;
      rooms.#rooms.length = 0;
      rooms.#memory.clear();
      rooms.rows = new Room(rooms.#memory);
    }
    return rooms;
  }

  /** The rooms of the reader's leaf with this index. */
  at(index: number): Rooms {
    this.#rooms[index] ??= new Rooms(this.#memory);
    return this.#rooms[index];
  }

  /** Nothing may read or write the rooms any more. */
  giveBack(): void {
    spare.push(this);
  }
}
