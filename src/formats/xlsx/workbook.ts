/**
 * Opens a workbook (ECMA-376): a zip archive of XML parts. It lists the sheets, and holds what
 * their cells refer to: the shared strings and the number formats.
 *
 * What always holds: the archive states the size of each part, and a part that is longer is
 * damaged. So the limits are checked before anything is unpacked.
 */

import { posix } from "node:path";
import { contentKey, type InputFile } from "../../api/input.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import { openEntry } from "../../files/archives/zip.ts";
import { entriesOf, findDirectory, type ZipEntry } from "../../files/archives/zip-directory.ts";
import type { ByteSource } from "../../files/read/byte-source.ts";
import { readUpTo } from "../../files/read/memory-source.ts";
import { openStored } from "../../files/read/open-source.ts";
import { type NumberStyle, numberStyle } from "./sheet-cells.ts";
import { unreadableWorkbook } from "./xlsx-settings.ts";
import { type Attributes, readXml, unescaped, type XmlHandler } from "./xml-part.ts";

/** For the parts that are held in memory. */
const HELD_BYTES_MAX = 256 * 1024 ** 2;
const SHEET_BYTES_MAX = 4 * 1024 ** 3;
/** A real sheet shrinks at most some fifty times. Apache POI has the same limit. */
const EXPANSION_MAX = 100;
const EXPANDED_BYTES_FREE = 32 * 1024 ** 2;
const PARTS_MAX = 65_535;
const SAVE_AS = "Save it as .xlsx first.";

export interface Sheet {
  readonly name: string;
  readonly isHidden: boolean;
  readonly part: string;
}

export class Workbook {
  readonly file: InputFile;
  readonly sheets: Sheet[] = [];
  readonly strings: string[] = [];
  /** By the index that cells have in `s`. */
  readonly styles: NumberStyle[] = [];
  is1904 = false;
  /** Set by programs that cannot compute formulas. XlsxWriter saves 0 as each result. */
  isUncomputed = false;
  readonly #parts = new Map<string, ZipEntry>();
  static #last: { readonly key: string; readonly book: WeakRef<Workbook> } | undefined;

  /** Planning and `peek` open the same workbook several times in a row. */
  static async open(file: InputFile): Promise<Workbook> {
    const key = contentKey(file) + file.name;
    const known = Workbook.#last?.key === key ? Workbook.#last.book.deref() : undefined;
    if (known !== undefined) return known;
    const book = new Workbook({ ...file, compression: "none" });
    await book.#listParts();
    await book.#load();
    Workbook.#last = { key, book: new WeakRef(book) };
    return book;
  }

  private constructor(file: InputFile) {
    this.file = file;
  }

  openPart(name: string, bytesMax = SHEET_BYTES_MAX): ByteSource {
    const entry = this.#parts.get(name.toLowerCase());
    if (entry === undefined) throw this.#refused(`it lacks its part ${name}`, "Save it again.");
    const { sizeBytes, storedBytes } = entry;
    const unpacks = `its part ${name} unpacks to ${sizeInWords(sizeBytes)}`;
    if (sizeBytes > Math.max(EXPANDED_BYTES_FREE, EXPANSION_MAX * storedBytes)) {
      const why = `${unpacks}, more than ${EXPANSION_MAX} times its size, as a zip bomb does`;
      throw this.#refused(why, "If you trust it, save it as CSV.");
    }
    if (sizeBytes > bytesMax)
      throw this.#refused(
        `${unpacks}, and the limit is ${sizeInWords(bytesMax)}`,
        "Save it as CSV.",
      );
    return openEntry(this.file, entry, this.#openRange);
  }

  /** Undefined if the workbook has no such part. */
  partBytes(name: string): number | undefined {
    return this.#parts.get(name.toLowerCase())?.sizeBytes;
  }

  readonly #openRange = (start: number, end: number) => openStored(this.file, start, end);

  #refused(why: string, advice: string): Error {
    return unreadableWorkbook(this.file, why, advice);
  }

  async #listParts(): Promise<void> {
    const source = this.#openRange(0, Math.min(8, this.file.sizeBytes));
    const magic = (await readUpTo(source, 8).finally(() => source.close())).toString("hex");
    if (magic === "d0cf11e0a1b11ae1") {
      const why = "it is in the old format of Excel (.xls), or encrypted with a password";
      throw this.#refused(why, "Save it as .xlsx without a password.");
    }
    if (!magic.startsWith("504b"))
      throw this.#refused("it is not an .xlsx file", "If it is text, read it with csv().");
    const directory = await findDirectory(this.file, this.#openRange);
    for await (const entry of entriesOf(this.file, this.#openRange, directory)) {
      this.#parts.set(entry.path.replace(/^\//, "").toLowerCase(), entry);
      if (this.#parts.size > PARTS_MAX) break;
    }
    if (this.#parts.has("content.xml"))
      throw this.#refused("it is an OpenDocument file (.ods)", SAVE_AS);
    if (this.#parts.has("xl/workbook.bin"))
      throw this.#refused("it is a binary workbook (.xlsb)", SAVE_AS);
    if (!this.#parts.has("_rels/.rels"))
      throw this.#refused("it is a zip archive", "If workbooks are in it, unpack it first.");
  }

  async #load(): Promise<void> {
    const main = (await this.#relationsOf("")).find(({ type }) => type === "officeDocument");
    const relations = main === undefined ? [] : await this.#relationsOf(main.part);
    const worksheets = new Map(
      relations.filter(({ type }) => type === "worksheet").map(({ id, part }) => [id, part]),
    );
    if (worksheets.size === 0)
      throw this.#refused("it has no sheets", "Leave it out of the input.");
    const isOn = (flag: string | undefined) => flag === "1" || flag === "true";
    await this.#read(main!.part, {
      open: (tag, attributes) => {
        if (tag === "workbookPr") this.is1904 ||= isOn(attributes.date1904);
        if (tag === "calcPr") this.isUncomputed = isOn(attributes.fullCalcOnLoad);
        const part = tag === "sheet" ? worksheets.get(relationId(attributes)) : undefined;
        const { name = "", state = "visible" } = attributes;
        if (part) this.sheets.push({ name: unescaped(name), isHidden: state !== "visible", part });
      },
    });
    for (const { type, part } of relations) {
      if (this.partBytes(part) === undefined) continue;
      if (type === "styles") await this.#readStyles(part);
      if (type === "sharedStrings") await this.#readStrings(part);
    }
  }

  async #relationsOf(owner: string) {
    const folder = owner.slice(0, owner.lastIndexOf("/") + 1);
    const found: { id: string; type: string; part: string }[] = [];
    await this.#read(`${folder}_rels/${owner.slice(folder.length)}.rels`, {
      open(tag, { Id: id = "", Type: type = "", Target: target = "" }) {
        const part = posix.resolve(`/${folder}`, target.replaceAll("\\", "/")).slice(1);
        if (tag === "Relationship") found.push({ id, type: posix.basename(type), part });
      },
    });
    return found;
  }

  async #readStyles(part: string): Promise<void> {
    const formats = new Map<string, string>();
    let list = "";
    await this.#read(part, {
      open: (tag, { numFmtId: id = "0", formatCode = "" }) => {
        if (/^(numFmts|cellXfs|cellStyleXfs|dxfs)$/.test(tag)) list = tag;
        if (tag === "numFmt" && list === "numFmts") formats.set(id, formatCode);
        if (tag === "xf" && list === "cellXfs")
          this.styles.push(numberStyle(Number(id), formats.get(id)));
      },
    });
  }

  /** A string may consist of runs with different fonts. `rPh` has its pronunciation. */
  async #readStrings(part: string): Promise<void> {
    let [text, isPhonetic] = ["", false];
    await this.#read(part, {
      open(tag) {
        if (tag === "rPh") isPhonetic = true;
      },
      close: (tag, content) => {
        if (tag === "t" && !isPhonetic) text += content;
        else if (tag === "rPh") isPhonetic = false;
        else if (tag === "si") {
          this.strings.push(unescaped(text));
          text = "";
        }
      },
    });
  }

  async #read(part: string, handler: XmlHandler): Promise<void> {
    for await (const _ of readXml(this.file, this.openPart(part, HELD_BYTES_MAX), handler));
  }
}

/** The attribute is `r:id`, with any prefix. */
function relationId(attributes: Attributes): string {
  return Object.entries(attributes).find(([name]) => name.endsWith(":id"))?.[1] ?? "";
}
