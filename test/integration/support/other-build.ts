/** A copy of the built Sheaf that passes for another build. */

import { cpSync, existsSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { packageFacts } from "../../../src/base/package-facts.ts";

/** No run reads these, and they are most of the files and of the bytes. */
const UNUSED = /\.(map|d\.c?ts)$/;

/** Makes the copy in `folder`, unless it is there, and gives it this id. Returns its command. */
export function otherBuild(folder: string, buildId: string): string {
  if (!existsSync(folder)) {
    const { root } = packageFacts();
    const options = { recursive: true, filter: (path: string) => !UNUSED.test(path) };
    for (const name of ["bin", "dist", "package.json"])
      cpSync(join(root, name), join(folder, name), options);
    symlinkSync(join(root, "node_modules"), join(folder, "node_modules"), "junction");
  }
  writeFileSync(join(folder, "dist/build-id.txt"), buildId);
  return join(folder, "bin", "sheaf");
}
