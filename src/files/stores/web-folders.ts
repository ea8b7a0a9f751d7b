/** The folders in the URL of a file on a web server, with the names that they have there. */

import { unescape as decoded } from "node:querystring";
import type { InputFile } from "../../api/input.ts";
import { splitAtArchive } from "../find/member-pattern.ts";

/**
 * One name for each slash in the file's path; undefined for a file of another store. A slash in the
 * query ends no folder, so its name is empty. The folders in an archive follow the archive's URL,
 * and are not encoded.
 */
export function webFoldersOf({ path, etag }: InputFile): string[] | undefined {
  if (!/^https?:\/\//i.test(path)) return undefined;
  const isMember = etag === undefined;
  const folders = path.split("/").slice(0, -1);
  const [address = ""] = path.split(isMember ? "?" : /[?#]/);
  const own = (isMember && splitAtArchive(address)?.archive) || address;
  const depth = own.split("/").length - 1;
  return folders.map((name, index) => {
    if (index < depth) return decoded(name);
    return isMember && index > depth ? name : "";
  });
}
