/** Makes workbooks from the cells of their sheets. */

import { columnLetters } from "../../src/formats/xlsx/xlsx-settings.ts";
import { zipFile } from "./zip-file.ts";

/** A string that begins with a blank is the rest of a cell's XML. */
export type Rows = readonly (readonly (string | number | undefined)[])[];
export type Sheet = { name?: string; state?: string; rows: Rows; merged?: string[]; xml?: string };

const FORMATS = ["dd.mm.yyyy", "00000", "[h]:mm", "0.0 &quot;days&quot;;[Red]0"];
export const [DATE, ZIP, DURATION, DAYS, BUILT_IN_DATE, TIME] = [1, 2, 3, 4, 5, 6];
export const styled = (style: number, value: number): string => ` s="${style}"><v>${value}</v>`;

export function workbook(sheets: Sheet | Sheet[], { settings = "", strings = "" } = {}): Buffer {
  const all = [sheets].flat();
  const relation = (id: string, type: string, target: string) =>
    `<Relationship Id="${id}" Type="a/${type}" Target="${target}"/>`;
  const cell = (value: string | number) =>
    typeof value === "number"
      ? `><v>${value}</v>`
      : value.startsWith(" ")
        ? value
        : ` t="inlineStr"><is><t>${value}</t></is>`;
  const xmlOf = ({ rows, merged = [], xml = "" }: Sheet) => {
    const lines = rows.map((row, y) => {
      const cells = row.map((it, x) =>
        it === undefined ? "" : `<c r="${columnLetters(x)}${y + 1}"${cell(it)}</c>`,
      );
      return `<x:row>${cells.join("")}</x:row>`;
    });
    const ranges = merged.map((range) => `<mergeCell ref="${range}"/>`);
    return `<worksheet><sheetData>${lines.join("")}${xml}</sheetData>${ranges.join("")}</worksheet>`;
  };
  const formats = FORMATS.map((code, i) => `<numFmt numFmtId="${164 + i}" formatCode="${code}"/>`);
  const styles = [0, 164, 165, 166, 167, 14, 21].map((id) => `<xf numFmtId="${id}"/>`);
  const listed = all.map(
    ({ name = "S", state = "visible" }, i) =>
      `<sheet name="${name}" state="${state}" r:id="${i}"/>`,
  );
  const parts = {
    "[Content_Types].xml": "<Types/>",
    "_rels/.rels": relation("a", "officeDocument", "xl/workbook.xml"),
    "xl/workbook.xml": `<workbook>${settings}${listed.join("")}</workbook>`,
    "xl/_rels/workbook.xml.rels": [
      relation("a", "styles", "styles.xml"),
      relation("b", "sharedStrings", "/xl/strings.xml"),
      ...all.map((_, i) => relation(`${i}`, "worksheet", `${i}.xml`)),
    ].join(""),
    "xl/styles.xml": `<numFmts>${formats.join("")}</numFmts><cellXfs>${styles.join("")}</cellXfs>`,
    "xl/strings.xml": `<sst>${strings}</sst>`,
    ...Object.fromEntries(all.map((sheet, i) => [`xl/${i}.xml`, xmlOf(sheet)])),
  };
  return zipFile(Object.entries(parts).map(([name, content]) => ({ name, content })));
}
