/**
 * Implements `emitDecoratorMetadata`, which esbuild does not support. Packages such as
 * class-transformer and TypeORM need it to know types at run time. Where TypeScript would emit
 * metadata, decorators are added to the source on the same line; esbuild compiles the result.
 * TypeScript itself is not used, because a project may not have it, or may have version 7, which
 * has no API for this.
 */

import { basename } from "node:path";
import type {
  ClassDeclaration,
  ClassMethod,
  Decorator,
  Function as FunctionNode,
  ImportDeclaration,
  Node,
  Statement,
  TSParameterProperty,
  TSType,
} from "@babel/types";
import MagicString from "magic-string";
import { parseProgram } from "../program/syntax.ts";
import { serializedType, TYPES_OF, type TypeScope, withParameters } from "./serialized-type.ts";

/** A text, and its source map as JSON. */
export interface MappedText {
  readonly text: string;
  readonly map: string;
}

type Parameter = FunctionNode["params"][number] | TSParameterProperty;

/**
 * The functions that the added decorators call. They can be appended to the file, because function
 * declarations are hoisted. `__sheaf_type` returns the run-time type of a value. For an enum, that
 * is the type of its members, as in TypeScript. For a value that cannot be read yet, because of
 * circular imports, it is `Object`.
 */
const FUNCTIONS = `
function __sheaf_metadata(key, value) { return Reflect.metadata?.(key, value) ?? (() => {}); }
function __sheaf_type(read) {
  let value;
  try { value = read(); } catch { return Object; }
  if (typeof value === "function") return value;
  const members = Object.entries(Object(value)).filter(([name]) => Number.isNaN(Number(name)));
  const [kind, ...others] = new Set(members.map(([, member]) => typeof member));
  if (others.length > 0) return Object;
  return kind === "string" ? String : kind === "number" ? Number : Object;
}
`;

/**
 * The source with its metadata; undefined if nothing in it is decorated.
 *
 * @throws SyntaxError of the parser, with the place as `loc`.
 */
export function withDecoratorMetadata(
  source: string,
  path: string,
  strictNullChecks: boolean,
): MappedText | undefined {
  const program = parseProgram(source, path);
  const text = new MagicString(source);
  const { scope, imports } = scopeOf(program.body, strictNullChecks);
  let isDecorated = false;
  for (const node of classesIn(program)) {
    for (const { after, metadata } of metadataOf(node, withParameters(scope, parametersOf(node)))) {
      const calls = metadata.map(([key, value]) => ` @__sheaf_metadata("design:${key}", ${value})`);
      text.appendLeft(after.end!, `${calls.join("")} `);
      isDecorated = true;
    }
  }
  if (!isDecorated) return undefined;
  text.append(`${FUNCTIONS}${imports}`);
  const map = text.generateMap({ source: basename(path), includeContent: true, hires: true });
  return { text: text.toString(), map: map.toString() };
}

/**
 * Collects the names that type annotations in the file can use. Also returns the import statements
 * that the metadata needs to read the imported names at run time.
 */
function scopeOf(
  body: readonly Statement[],
  strictNullChecks: boolean,
): { scope: TypeScope; imports: string } {
  const declared = new Map<string, Statement>();
  const imported = new Map<string, string>();
  const erased = new Set<string>();
  let imports = "";
  for (const statement of body) {
    if (statement.type === "ImportDeclaration") {
      const module = `__sheaf_types_${imported.size}`;
      if (readImport(statement, module, imported, erased))
        imports += `import * as ${module} from ${JSON.stringify(TYPES_OF + statement.source.value)};\n`;
      continue;
    }
    const isExport = /^Export(?:Named|Default)Declaration$/.test(statement.type);
    const declaration = isExport
      ? (statement as { declaration?: Statement | null }).declaration
      : statement;
    if (declaration && "id" in declaration && declaration.id?.type === "Identifier")
      declared.set(declaration.id.name, declaration);
  }
  return { scope: { declared, imported, erased, strictNullChecks }, imports };
}

/**
 * Reads an import statement; returns whether it imports more than types. An imported name may be
 * only a type, which the module does not export at run time. So the metadata reads each name as a
 * property of a namespace import.
 */
function readImport(
  { importKind, specifiers }: ImportDeclaration,
  module: string,
  imported: Map<string, string>,
  erased: Set<string>,
): boolean {
  const before = imported.size;
  for (const specifier of specifiers) {
    const { name } = specifier.local;
    const isType = specifier.type === "ImportSpecifier" && specifier.importKind === "type";
    if (importKind === "type" || isType) {
      erased.add(name);
    } else if (specifier.type === "ImportNamespaceSpecifier") {
      imported.set(name, module);
    } else {
      const { imported: exported } = specifier as { imported?: { name?: string; value?: string } };
      const key = exported === undefined ? "default" : (exported.name ?? exported.value);
      imported.set(name, `${module}[${JSON.stringify(key)}]`);
    }
  }
  return imported.size > before;
}

/** All class declarations in a syntax tree, in order. Class expressions cannot be decorated. */
function* classesIn(node: Node): Generator<ClassDeclaration> {
  if (node.type === "ClassDeclaration") yield node;
  for (const value of Object.values(node)) {
    for (const child of Array.isArray(value) ? value : [value]) {
      if (typeof child?.type === "string") yield* classesIn(child as Node);
    }
  }
}

interface Metadata {
  /** The metadata is inserted after this decorator. */
  readonly after: Decorator;
  readonly metadata: readonly (readonly [key: string, value: string])[];
}

/** The metadata that TypeScript would emit for a class and its members. */
function* metadataOf(node: ClassDeclaration, scope: TypeScope): Generator<Metadata> {
  const members = node.body.body;
  const ctor = members.find((it) => it.type === "ClassMethod" && it.kind === "constructor");
  if (ctor?.type === "ClassMethod") {
    const after = lastDecorator(node.decorators, ctor.params);
    if (after) yield { after, metadata: [["paramtypes", typesOf(ctor.params, scope)]] };
  }
  for (const member of members) {
    if (member.type === "ClassProperty" || member.type === "ClassAccessorProperty") {
      const after = lastDecorator(member.decorators, []);
      const type = serializedType(annotationOf(member), scope);
      if (after) yield { after, metadata: [["type", type]] };
    } else if (member.type === "ClassMethod" && member.kind !== "constructor") {
      const after = lastDecorator(member.decorators, member.params);
      const inner = withParameters(scope, parametersOf(member));
      if (after) yield { after, metadata: methodMetadata(member, members, inner) };
    }
  }
}

function methodMetadata(
  method: ClassMethod,
  members: ClassDeclaration["body"]["body"],
  scope: TypeScope,
): Metadata["metadata"] {
  if (method.kind === "method") {
    const returned = annotationOf({ typeAnnotation: method.returnType });
    const withoutAnnotation = method.async ? "Promise" : "void 0";
    return [
      ["type", "Function"],
      ["paramtypes", typesOf(method.params, scope)],
      ["returntype", returned === undefined ? withoutAnnotation : serializedType(returned, scope)],
    ];
  }
  // A getter and its setter have the same metadata.
  const accessor = (kind: string): ClassMethod | undefined =>
    members.find(
      (it): it is ClassMethod =>
        it.type === "ClassMethod" &&
        it.kind === kind &&
        it.static === method.static &&
        nameOf(it) === nameOf(method),
    );
  const [getter, setter] = [accessor("get"), accessor("set")];
  const type =
    annotationOf(bare(setter?.params[0])) ?? annotationOf({ typeAnnotation: getter?.returnType });
  return [
    ["type", serializedType(type, scope)],
    ["paramtypes", typesOf((setter ?? method).params, scope)],
  ];
}

function nameOf({ key }: ClassMethod): unknown {
  return key.type === "Identifier" ? key.name : "value" in key ? key.value : key;
}

/**
 * Finds the decorator that is called first: the last decorator of the last decorated parameter, or
 * else the last decorator of the class or member. The metadata is inserted after it, so that all
 * decorators can read the metadata.
 */
function lastDecorator(
  own: readonly Decorator[] | null | undefined,
  parameters: readonly Parameter[],
): Decorator | undefined {
  const ofParameters = parameters.flatMap((parameter) => {
    const inner = "parameter" in parameter ? parameter.parameter.decorators : undefined;
    return (parameter as { decorators?: Decorator[] | null }).decorators ?? inner ?? [];
  });
  return ofParameters.at(-1) ?? own?.at(-1);
}

/** A list of the types of parameters. */
function typesOf(parameters: readonly Parameter[], scope: TypeScope): string {
  const withoutThis = parameters.filter((it) => !(it.type === "Identifier" && it.name === "this"));
  const types = withoutThis.map((parameter) => {
    const type = annotationOf(bare(parameter));
    return serializedType(parameter.type === "RestElement" ? elementOf(type) : type, scope);
  });
  return `[${types.join(", ")}]`;
}

/** A parameter without its default value and its property modifiers. */
function bare(parameter: Parameter | undefined): Node | undefined {
  if (parameter?.type === "TSParameterProperty") return bare(parameter.parameter);
  return parameter?.type === "AssignmentPattern" ? parameter.left : parameter;
}

function annotationOf(node: object | undefined): TSType | undefined {
  const { typeAnnotation } = (node ?? {}) as {
    typeAnnotation?: { typeAnnotation?: TSType } | null;
  };
  return typeAnnotation?.typeAnnotation;
}

/** `T` of `T[]` and of `Array<T>`. */
function elementOf(type: TSType | undefined): TSType | undefined {
  if (type?.type === "TSArrayType") return type.elementType;
  return type?.type === "TSTypeReference" ? type.typeArguments?.params[0] : undefined;
}

function parametersOf(node: ClassDeclaration | ClassMethod): Parameters<typeof withParameters>[1] {
  return node.typeParameters?.type === "TSTypeParameterDeclaration" ? node.typeParameters : null;
}
