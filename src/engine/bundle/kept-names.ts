/**
 * Applies `original-names.ts` where a bundle may need it. That takes a tenth of a second with a
 * package such as zod, so the user's cache keeps the latest result for each large job.
 */

import { createHash } from "node:crypto";
import { crc32 } from "node:zlib";
import { userCache } from "../../base/cache/user-cache.ts";
import { buildVersion } from "../../base/package-facts.ts";
import type { Sources } from "./original-names.ts";
import type { MappedCode } from "./quick-code.ts";

const MAY_BE_RENAMED =
  /\bclass _|\b(class|function\*?) [^\s(]+\d\b|\d [|?]*= (async|function|class|\()/;
const KEPT_CHARS = { min: 64 * 1024, max: 2 * 1024 * 1024 };

export async function withNames<Output extends { readonly code: string; readonly map: Sources }>(
  output: Output,
  entry: string,
): Promise<Output> {
  const { code, map } = output;
  if (!MAY_BE_RENAMED.test(code)) return output;
  const cache =
    code.length >= KEPT_CHARS.min && code.length <= KEPT_CHARS.max ? userCache() : undefined;
  const name = `names-${crc32(entry)}`;
  const hash = createHash("sha256")
    .update(`${buildVersion()} ${map.names} ${map.mappings}`)
    .update(code)
    .digest("hex");
  let named = JSON.parse(cache?.read(name)?.toString() ?? "{}")[hash] as MappedCode | undefined;
  if (named === undefined) {
    named = (await import("./original-names.ts")).withOriginalNames(code, map);
    cache?.write(name, () => Buffer.from(JSON.stringify({ [hash]: named })));
  }
  return { ...output, code: named.code, map: { ...map, mappings: named.mappings } };
}
