import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { buildRuntime, JobFolder, jobSource } from "../../../../test/support/job-folder.ts";
import { bundleJob } from "../bundle-job.ts";
import type { RuntimeModules } from "../job-bundle.ts";
import { loadBundle } from "../load-bundle.ts";
import { describeUserError } from "../user-error.ts";

let root: JobFolder;
let runtime: RuntimeModules;

beforeAll(async () => {
  root = await JobFolder.create();
  runtime = await buildRuntime(root);
});

afterAll(async () => {
  await root.remove();
});

/** What the `map` of the job at `entry` returns. */
async function result(files: Record<string, string>, entry = "src/job.ts"): Promise<unknown> {
  const project = await root.folder(files);
  const bundled = await bundleJob(entry, project.path);
  expect(bundled.warnings).toEqual([]);
  const { steps } = await loadBundle(bundled, { runtime });
  const map = steps[0]!.job.definition.map as unknown as () => unknown;
  try {
    return await map();
  } catch (thrown) {
    return describeUserError(thrown, bundled);
  }
}

const returning = (expression: string, before = "") =>
  jobSource({ before, map: `map() { return ${expression} as never; }` });

describe("a tsconfig.json that refers to others", () => {
  const solution =
    '{ "files": [], "references": [{ "path": "./tsconfig.node.json" }, { "path": "./app.json", }] } // Vite';
  const job = returning(
    "[clean(' a '), b]",
    'import { clean } from "@lib/clean";\nimport { b } from "@b/index";',
  );
  const files = {
    "tsconfig.json": solution,
    "tsconfig.node.json":
      '{ "include": ["vite.config.ts"], "compilerOptions": { "paths": { "@lib/*": ["./wrong/*"] } } }',
    "app.json": '{ "extends": ["./paths.json", "./strict.json"], "include": ["src", "lib"] }',
    "paths.json":
      '{ "compilerOptions": { /* aliases */ "paths": { "@lib/*": ["./lib/*"], "@b/*": ["./packages/b/*"] } } }',
    "strict.json": '{ "compilerOptions": { "strict": true } }',
    "src/job.ts": job,
    "lib/clean.ts": "export const clean = (line: string): string => line.trim();",
    "wrong/clean.ts": "export const clean = () => 'wrong';",
    "packages/b/index.ts": 'export { b } from "~/deep";',
    "packages/b/deep.ts": "export const b = 'b';",
    "packages/b/tsconfig.json": '{ "files": [], "references": [{ "path": "./lib" }] }',
    "packages/b/lib/tsconfig.json":
      '{ "include": [".."], "compilerOptions": { "paths": { "~/*": ["../*"] } } }',
  };

  test("resolves the aliases of the tsconfig.json that includes a file", async () => {
    expect(await result(files)).toEqual(["a", "b"]);
  });

  test("prefers an alias to a package of the same name", async () => {
    const alias = { "node_modules/@lib/clean/index.js": "export const clean = () => 'a package';" };
    expect(await result({ ...files, ...alias })).toEqual(["a", "b"]);
  });

  test("decides how classes are compiled, and errors keep their lines", async () => {
    const before = [
      "class Base { constructor() { this.set(); } set() {} }",
      "class Derived extends Base { value!: number; override set() { this.value = 3; } }",
      `const fail = (n: number): number => { throw new Error(\`no \${n}\`); };`,
    ].join("\n");
    const options = { useDefineForClassFields: false };
    const config = JSON.stringify({ include: ["src"], compilerOptions: options });
    const project = (expression: string) => ({
      "tsconfig.json": solution,
      "app.json": config,
      "src/job.ts": returning(expression, before),
    });
    expect(await result(project("new Derived().value"))).toBe(3);
    const error = await result(project("fail(1)"));
    expect(error).toMatchObject({ message: "Error: no 1", location: { line: 4, column: 45 } });
  });

  test("shows the user's own text in errors", async () => {
    const before = 'interface Gone { a: 1 }\n\n/* ü */ import { x } from "@lib/nope"; ';
    const unresolved = result({ ...files, "src/job.ts": returning("x", before) });
    await expect(unresolved).rejects.toThrow('src/job.ts:4:27: Could not resolve "@lib/nope"');
    const wrong = { ...files, "lib/clean.ts": "type A = 1;\nexport const clean = ;" };
    const message = await result(wrong).catch((error: Error) => error.message);
    expect(message).toContain('lib/clean.ts:2:22: Unexpected ";"');
    expect(message).not.toContain("plugin");
  });

  test("ignores references to a broken one", async () => {
    const broken = { "tsconfig.json": solution, "app.json": '{ "extends": "not-installed" }' };
    expect(await result({ ...broken, "src/job.ts": returning("1") })).toBe(1);
  });
});

describe("emitDecoratorMetadata", () => {
  /** Stands for `Reflect.metadata` of the package reflect-metadata. */
  const before = `const seen: Record<string, unknown> = {};
(Reflect as any).metadata = (key: string, value: any) => (_: object, name = "class") => {
  const nameOf = (it: any) => (Array.isArray(it) ? it.map(nameOf) : it?.name);
  seen[name + " " + key.slice(7)] = nameOf(value) ?? "nothing";
};
const dec = (...names: any[]): any => (_: object, name = "class") => {
  seen[name + " decorated"] = Object.keys(seen).some((each) => each.startsWith(name + " "));
};`;
  const options = { experimentalDecorators: true, emitDecoratorMetadata: true, strict: true };
  const project = (
    members: string,
    more: Record<string, string> = {},
    compilerOptions = options,
  ) => ({
    "tsconfig.json": JSON.stringify({ compilerOptions }),
    "src/job.ts": returning("seen", `${before}\n${members}`),
    ...more,
  });

  test("writes the types of what is decorated, before the decorators are called", async () => {
    const members = `class Address { city!: string }
class User {
  constructor(@dec() a: string, b: Address, ...rest: Date[]) {}
  @dec() address!: Address; @dec() name?: string;
  @dec() async load(id: number | null, @dec() { x }: any): Promise<void> {}
}
new User("", new Address());`;
    expect(await result(project(members))).toEqual({
      "class decorated": true,
      "class paramtypes": ["String", "Address", "Date"],
      "address decorated": true,
      "address type": "Address",
      "name decorated": true,
      "name type": "String",
      "load decorated": true,
      "load type": "Function",
      "load paramtypes": ["Object", "Object"],
      "load returntype": "Promise",
    });
  });

  test("knows classes and enums of other files, and accepts types without a value", async () => {
    const members = `import { Address, Colour, type Gone, Only } from "./types.js";
import type { Never } from "no-such-package";
import { Foreign } from "only-types";
class User {
  @dec() a!: Address; @dec() b!: Colour; @dec() c!: Gone; @dec() d!: Only; @dec() e!: Foreign; @dec() f!: Never;
}
User;`;
    const types = `export class Address {}
export enum Colour { Red, Blue }
export interface Only {}
export class Gone {}`;
    const found = (await result(project(members, { "src/types.ts": types }))) as object;
    const type = Object.entries(found).filter(([key]) => key.endsWith(" type"));
    expect(type.map(([, name]) => name)).toEqual([
      ...["Address", "Number", "Object", "Object", "Object", "Object"],
    ]);
  });

  test("does no harm without a package that reads it", async () => {
    const members = "class User { constructor(@dec() a: string) {} @dec() b!: string; }\nUser;";
    const silent = { ...project(members) };
    silent["src/job.ts"] = silent["src/job.ts"].replace(
      "(Reflect as any).metadata",
      "const unused",
    );
    expect(await result(silent)).toEqual({ "b decorated": false, "class decorated": false });
  });

  test("is not written unless it is enabled", async () => {
    const without = { ...options, emitDecoratorMetadata: false };
    const members = "class User { @dec() name!: string }\nUser;";
    expect(await result(project(members, {}, without))).toEqual({ "name decorated": false });
  });

  test("leaves the user's lines and columns as they are", async () => {
    const members = `class User { @dec() name!: string; size = ((n: number) => { throw new Error("no"); })(1); }`;
    const failing = project(members);
    const job = jobSource({ before: `${before}\n${members}`, map: "map() { new User(); }" });
    const error = await result({ ...failing, "src/job.ts": job });
    const column = members.indexOf("new Error") + 1;
    expect(error).toMatchObject({ location: { line: 10, column } });
    expect((error as { codeFrame: string }).codeFrame).toContain(
      "name!: string; size = ((n: number)",
    );
  });
});
