import { describe, expect, test } from "vitest";
import { withDecoratorMetadata } from "./decorator-metadata.ts";

const DECLARATIONS = `import { Other } from "./other.js";
import type { Gone } from "./gone.js";
class Later {}
enum Colour { Red }
interface Shape { a: 1 }
type Name = string; type Ref = Later; type Twice = Name; type Round = Round[];
`;

/** The metadata of a member, by key, in the words of the code that is added. */
function metadataOf(member: string, strict = true): Record<string, string> {
  const source = `${DECLARATIONS}class Tested<T> { ${member} }\n`;
  const { text } = withDecoratorMetadata(source, "/job.ts", strict) ?? { text: "" };
  const calls = text.matchAll(/@__sheaf_metadata\("design:(\w+)", (.*?)\)(?= @| {2}|\s*\w+[!:])/g);
  return Object.fromEntries([...calls].map(([, key, value]) => [key, value]));
}

const read = (name: string): string => `__sheaf_type(() => ${name})`;
const other = '__sheaf_types_0["Other"]';

// As TypeScript 5.4 writes them; of an imported name or an enum, the same when the program runs.
describe("withDecoratorMetadata: the type", () => {
  test.each([
    ["string", "String"],
    [`\`a\${string}\``, "String"],
    ['"a" | "b"', "String"],
    ["-1", "Number"],
    ["-1n", "BigInt"],
    ["bigint", "BigInt"],
    ["true | false", "Boolean"],
    ["string | number", "Object"],
    ["string & { brand: 1 }", "Object"],
    ["string[]", "Array"],
    ["readonly string[]", "Array"],
    ["[string]", "Array"],
    ["() => void", "Function"],
    ["void", "void 0"],
    ["never", "void 0"],
    ["any", "Object"],
    ["{ a: 1 }", "Object"],
    ["T", "Object"],
    ["T extends string ? 1 : 2", "Number"],
    ["(Later)", "Later"],
    ["Shape", "Object"],
    ["Name", "String"],
    ["Twice", "String"],
    ["Ref", "Object"],
    ["Round", "Array"],
    ["Gone", "Object"],
    ["Colour.Red", read("Colour")],
    ["Other", read(other)],
    ["Other.Inner", read(`${other}.Inner`)],
    ["Date", read("Date")],
  ])("%s is %s", (type, expected) => {
    expect(metadataOf(`@dec() x!: ${type}`)).toEqual({ type: expected });
  });

  test("null and undefined matter only with strictNullChecks", () => {
    expect(metadataOf("@dec() x!: string | null")).toEqual({ type: "Object" });
    expect(metadataOf("@dec() x!: string | null", false)).toEqual({ type: "String" });
  });
});

describe("withDecoratorMetadata: the members", () => {
  test.each([
    ["@dec() m(a: string, ...b: Later[]) {}", "[String, Later]", "void 0"],
    ["@dec() async m(this: object, a = 1) {}", "[Object]", "Promise"],
    ["@dec() m<V>(v: V): v is string { return true; }", "[Object]", "Boolean"],
    ["m(@dec() a: bigint): Later { return a; }", "[BigInt]", "Later"],
  ])("%s", (method, paramtypes, returntype) => {
    expect(metadataOf(method)).toEqual({ type: "Function", paramtypes, returntype });
  });

  test("a getter has the type of its setter", () => {
    const pair = "@dec() get x(): string { return ''; } set x(value: string | number) {}";
    expect(metadataOf(pair)).toEqual({ type: "Object", paramtypes: "[Object]" });
    const getter = "@dec() get x(): string { return ''; }";
    expect(metadataOf(getter)).toEqual({ type: "String", paramtypes: "[]" });
  });

  test("a file without decorators stays as it is", () => {
    expect(withDecoratorMetadata("class A { /* @dec */ x = '@a' }", "/a.ts", true)).toBe(undefined);
  });
});
