import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { bundleJob } from "./bundle-job.ts";

test.each([
  "class Rule {}; seen(Rule.name)",
  "class Own { static early = Own.name }; seen(Own.early, new Own().constructor.name)",
  "class _Own { self() { return _Own } }; seen(_Own.name)",
  "class Rule extends ((o) => Error)({\na: 1 }) { m() { return Rule } }; seen(Rule.name)",
  "class Rule { static name() { return Rule.length } }; seen(Rule.name())",
  "const Kind = class Rule { m() { return Rule } }; seen(Kind.name)",
  "seen(check.name); async function* check() {}",
  "const check = ({\na }) => `\n}`, Rule = function () {}; seen(check.name, Rule.name, check({}))",
  "let check; check ??= async () => 1; seen(check.name)",
  "const check = (() => () => 1)(); seen(check.name)",
  "(() => { class Rule {}; [0].map(seen); function check() {} seen(Rule.name, check.name) })()",
  "seen([\nfunction check() { return check },\n1][0].name, new function Rule() { this.n = Rule.name }().n)",
  "function sha256() {}; seen(sha256.name, `\nfunction check2() {}\nclass _Rule {}`)",
])("a bundle has the names of its source: %s", async (source) => {
  const folder = mkdtempSync(join(tmpdir(), "sheaf-names-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(
    join(folder, "other.ts"),
    "class Rule {}; function check() {}; [].push(Rule, check)",
  );
  writeFileSync(join(folder, "job.ts"), `import "./other.ts";\n${source}`);
  const seenBy = (code: string) => {
    const seen: unknown[] = [];
    new Function("seen", code)((...values: unknown[]) => seen.push(...values));
    return seen;
  };
  expect(seenBy((await bundleJob("job.ts", folder)).code)).toEqual(seenBy(source));
});
