/**
 * Writes the zip archive of a workbook with one sheet, row by row. A slot writes synchronously,
 * which the streaming zip libraries cannot. So the sheet is deflated in pieces, and its sizes
 * follow it in a data descriptor (APPNOTE.TXT, section 4.3).
 */

import { constants, crc32, deflateRawSync } from "node:zlib";
import type { ByteWriter } from "../../base/bytes/bytes.ts";
import { jobInvalid } from "../../base/error.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import { SHEET_ROWS_MAX } from "./xlsx-settings.ts";

/** The indexes of the cell formats in `xl/styles.xml`. */
export const STYLES = { bold: 1, day: 2, time: 3 } as const;

const PIECE_CHARS = 256 * 1024;
/** More would need zip64, which not every spreadsheet reads. */
const SHEET_BYTES_MAX = 2 ** 32 - 1;
/** A narrower column shows a timestamp as ####. */
const COLUMN_WIDTH = 20;

const OPEN_XML = "http://schemas.openxmlformats.org";
const MAIN = `xmlns="${OPEN_XML}/spreadsheetml/2006/main"`;
const RELATION = `${OPEN_XML}/officeDocument/2006/relationships`;
const DECLARATION = '<?xml version="1.0" encoding="UTF-8" standalone="yes"?>\n';
const SHEET = "worksheets/sheet1.xml";

const relations = (...targets: (readonly [type: string, target: string])[]) =>
  `<Relationships xmlns="${OPEN_XML}/package/2006/relationships">${targets
    .map(
      ([type, to], i) =>
        `<Relationship Id="rId${i + 1}" Type="${RELATION}/${type}" Target="${to}"/>`,
    )
    .join("")}</Relationships>`;
const contentType = (part: string, type: string) =>
  `<Override PartName="/xl/${part}" ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.${type}+xml"/>`;
const format = (id: number, font = 0) =>
  `<xf numFmtId="${id}" fontId="${font}" fillId="0" borderId="0" xfId="0" applyNumberFormat="1" applyFont="1"/>`;
const font = (weight: string) => `<font>${weight}<sz val="11"/><name val="Calibri"/></font>`;
const fill = (pattern: string) => `<fill><patternFill patternType="${pattern}"/></fill>`;

const FIXED_PARTS: Readonly<Record<string, readonly string[]>> = {
  "[Content_Types].xml": [
    `<Types xmlns="${OPEN_XML}/package/2006/content-types">`,
    '<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>',
    '<Default Extension="xml" ContentType="application/xml"/>',
    contentType("workbook.xml", "sheet.main"),
    contentType(SHEET, "worksheet"),
    contentType("styles.xml", "styles"),
    "</Types>",
  ],
  "_rels/.rels": [relations(["officeDocument", "xl/workbook.xml"])],
  "xl/workbook.xml": [
    `<workbook ${MAIN} xmlns:r="${RELATION}"><bookViews><workbookView/></bookViews>`,
    '<sheets><sheet name="Sheet1" sheetId="1" r:id="rId1"/></sheets></workbook>',
  ],
  "xl/_rels/workbook.xml.rels": [relations(["worksheet", SHEET], ["styles", "styles.xml"])],
  "xl/styles.xml": [
    `<styleSheet ${MAIN}><numFmts count="2"><numFmt numFmtId="164" formatCode="yyyy\\-mm\\-dd"/>`,
    '<numFmt numFmtId="165" formatCode="yyyy\\-mm\\-dd\\ hh:mm:ss"/></numFmts>',
    `<fonts count="2">${font("")}${font("<b/>")}</fonts>`,
    `<fills count="2">${fill("none")}${fill("gray125")}</fills>`,
    '<borders count="1"><border><left/><right/><top/><bottom/><diagonal/></border></borders>',
    '<cellStyleXfs count="1"><xf numFmtId="0" fontId="0" fillId="0" borderId="0"/></cellStyleXfs>',
    `<cellXfs count="4">${format(0)}${format(0, 1)}${format(164)}${format(165)}</cellXfs>`,
    '<cellStyles count="1"><cellStyle name="Normal" xfId="0" builtinId="0"/></cellStyles>',
    "</styleSheet>",
  ],
};

const SHEET_START =
  `<worksheet ${MAIN}><sheetViews><sheetView workbookViewId="0">` +
  '<pane ySplit="1" topLeftCell="A2" activePane="bottomLeft" state="frozen"/></sheetView>' +
  `</sheetViews><sheetFormatPr defaultColWidth="${COLUMN_WIDTH}" defaultRowHeight="15"/><sheetData>`;

export function tooManyRows(): Error {
  return jobInvalid(
    `Cannot write more than ${withCommas(SHEET_ROWS_MAX - 1)} records to a workbook, because a ` +
      `sheet has ${withCommas(SHEET_ROWS_MAX)} rows. Use partitionBy, or write CSV or Parquet.`,
  );
}

interface Entry {
  readonly name: Buffer;
  readonly start: number;
  crc: number;
  storedBytes: number;
  sizeBytes: number;
}

/** A row is given as its cells, in which NUL stands for its number. */
export class WorkbookWriter {
  readonly #entries: Entry[] = [];
  #pending = DECLARATION + SHEET_START;
  #rows = 0;
  #offset = 0;

  constructor(header: string) {
    this.#addRow(header);
  }

  add(to: ByteWriter, cells: string): void {
    this.#addRow(cells);
    if (this.#pending.length >= PIECE_CHARS) this.#flush(to, false);
  }

  finish(to: ByteWriter): void {
    this.#pending += "</sheetData></worksheet>";
    this.#flush(to, true);
    const start = this.#offset;
    for (const entry of this.#entries) {
      const [before, after] = [words(0x4b50, 0x0201, 20), words(0, 0, 0, 0, 0)];
      this.#write(to, before, headerOf(entry), after, longs(entry.start), entry.name);
    }
    const { length } = this.#entries;
    const counts = words(0x4b50, 0x0605, 0, 0, length, length);
    this.#write(to, counts, longs(this.#offset - start, start), words(0));
  }

  #addRow(cells: string): void {
    if (++this.#rows > SHEET_ROWS_MAX) throw tooManyRows();
    const number = String(this.#rows);
    this.#pending += `<row r="${number}">${cells.replaceAll("\0", number)}</row>`;
  }

  #flush(to: ByteWriter, isLast: boolean): void {
    if (this.#entries.length === 0) {
      for (const [name, lines] of Object.entries(FIXED_PARTS)) {
        this.#begin(to, name);
        this.#deflate(to, DECLARATION + lines.join(""), true);
      }
      this.#begin(to, `xl/${SHEET}`);
    }
    this.#deflate(to, this.#pending, isLast);
    this.#pending = "";
  }

  #begin(to: ByteWriter, path: string): void {
    const entry = {
      name: Buffer.from(path),
      start: this.#offset,
      crc: 0,
      storedBytes: 0,
      sizeBytes: 0,
    };
    this.#entries.push(entry);
    this.#write(to, words(0x4b50, 0x0403), headerOf(entry), entry.name);
  }

  #deflate(to: ByteWriter, text: string, isLast: boolean): void {
    const [entry, bytes] = [this.#entries.at(-1)!, Buffer.from(text)];
    const finishFlush = isLast ? constants.Z_FINISH : constants.Z_SYNC_FLUSH;
    const stored = deflateRawSync(bytes, { finishFlush, level: 3 });
    entry.crc = crc32(bytes, entry.crc);
    entry.sizeBytes += bytes.length;
    entry.storedBytes += stored.length;
    if (entry.sizeBytes >= SHEET_BYTES_MAX)
      throw jobInvalid("Cannot write a sheet of more than 4 GB of XML. Write CSV or Parquet.");
    this.#write(to, stored);
    if (isLast) this.#write(to, longs(0x08074b50, entry.crc, entry.storedBytes, entry.sizeBytes));
  }

  #write(to: ByteWriter, ...pieces: Buffer[]): void {
    for (const piece of pieces) {
      to.writeBytes(piece, 0, piece.length);
      this.#offset += piece.length;
    }
  }
}

/** The fields that the local header and the directory share. The date is always 1980-01-01. */
function headerOf({ name, crc, storedBytes, sizeBytes }: Entry): Buffer {
  const [version, hasDescriptor, deflate, time, date] = [20, 8, 8, 0, 0x21];
  const before = words(version, hasDescriptor, deflate, time, date);
  return Buffer.concat([before, longs(crc, storedBytes, sizeBytes), words(name.length, 0)]);
}

function words(...numbers: number[]): Buffer {
  return Buffer.from(numbers.flatMap((number) => [number & 0xff, number >>> 8]));
}

function longs(...numbers: number[]): Buffer {
  return words(...numbers.flatMap((number) => [number & 0xffff, number >>> 16]));
}
