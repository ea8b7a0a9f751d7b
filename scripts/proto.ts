/**
 * `npm run proto`: checks the .proto files with buf, and generates src/cluster/rpc/generated from them. A
 * test checks that the files there are up to date.
 */

import { renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { buf, GENERATED, generate } from "./proto/generate.ts";

const root = process.cwd();
process.stdout.write(buf(root, ["lint"]));
// The files are first written to another folder, so that a failure does not change the existing
// ones.
const fresh = join(root, `${GENERATED}.new`);
generate(root, fresh);
rmSync(join(root, GENERATED), { recursive: true, force: true });
renameSync(fresh, join(root, GENERATED));
console.log(`Wrote ${GENERATED}.`);
