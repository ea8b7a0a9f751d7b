/**
 * Converts a type to its `emitDecoratorMetadata` expression, as TypeScript does: `String` for
 * `string`, the class for a class, and `Object` for a type without a run-time value. Each file is
 * handled alone, so the value of an imported name is known only at run time.
 */

import type { Statement, TSEntityName, TSType, TSTypeParameterDeclaration } from "@babel/types";

/**
 * The prefix for the path of a module that is imported only for metadata. There may be no such
 * module at run time.
 */
export const TYPES_OF = "sheaf-types-of:";

/** The names to which types in a file can refer. */
export interface TypeScope {
  /** Declared in the file. */
  readonly declared: ReadonlyMap<string, Statement>;
  /** Imported values, each with the expression that reads it. */
  readonly imported: ReadonlyMap<string, string>;
  /** Names without a run-time value: type-only imports and type parameters. */
  readonly erased: ReadonlySet<string>;
  readonly strictNullChecks: boolean;
}

const NOTHING = "void 0";
const KEYWORDS: Readonly<Record<string, string>> = {
  TSVoidKeyword: NOTHING,
  TSUndefinedKeyword: NOTHING,
  TSNullKeyword: NOTHING,
  TSNeverKeyword: NOTHING,
  TSFunctionType: "Function",
  TSConstructorType: "Function",
  TSArrayType: "Array",
  TSTupleType: "Array",
  TSBooleanKeyword: "Boolean",
  TSStringKeyword: "String",
  TSTemplateLiteralType: "String",
  TSNumberKeyword: "Number",
  TSBigIntKeyword: "BigInt",
  TSSymbolKeyword: "Symbol",
};
const LITERALS: Readonly<Record<string, string>> = {
  StringLiteral: "String",
  TemplateLiteral: "String",
  NumericLiteral: "Number",
  BigIntLiteral: "BigInt",
  BooleanLiteral: "Boolean",
};

/** The expression for a type; `Object` if the type is undefined. */
export function serializedType(type: TSType | undefined, scope: TypeScope): string {
  switch (type?.type) {
    case "TSTypeOperator":
      return type.operator === "readonly" ? serializedType(type.typeAnnotation, scope) : "Object";
    case "TSLiteralType": {
      const { literal } = type;
      return (
        LITERALS[(literal.type === "UnaryExpression" ? literal.argument : literal).type] ?? "Object"
      );
    }
    case "TSUnionType":
      return common(type.types, scope, false);
    case "TSIntersectionType":
      return common(type.types, scope, true);
    case "TSConditionalType":
      return common([type.trueType, type.falseType], scope, false);
    case "TSTypeReference":
      return referred(type.typeName, scope);
    case "TSTypePredicate":
      return type.asserts ? NOTHING : "Boolean";
    default:
      return KEYWORDS[type?.type ?? ""] ?? "Object";
  }
}

/** A scope with type parameters, which hide other names. */
export function withParameters(
  scope: TypeScope,
  parameters: TSTypeParameterDeclaration | null | undefined,
): TypeScope {
  const names = parameters?.params.map(({ name }) => name.name) ?? [];
  return names.length === 0 ? scope : { ...scope, erased: new Set([...scope.erased, ...names]) };
}

/** The common expression of several types; `Object` if they differ. */
function common(types: readonly TSType[], scope: TypeScope, isIntersection: boolean): string {
  let found: string | undefined;
  for (const type of types) {
    if (type.type === "TSAnyKeyword") return "Object";
    if (type.type === "TSNeverKeyword") {
      if (isIntersection) return NOTHING;
      continue;
    }
    if (type.type === "TSUnknownKeyword") {
      if (!isIntersection) return "Object";
      continue;
    }
    const isNullish = type.type === "TSNullKeyword" || type.type === "TSUndefinedKeyword";
    if (isNullish && !scope.strictNullChecks) continue;
    const each = serializedType(type, scope);
    if (each === "Object" || (found !== undefined && found !== each)) return "Object";
    found = each;
  }
  return found ?? NOTHING;
}

/** The expression for a type name, which is resolved in this file or at run time. */
function referred(name: TSEntityName, scope: TypeScope): string {
  const [first = "", ...members] = partsOf(name);
  if (scope.erased.has(first)) return "Object";
  const imported = scope.imported.get(first);
  const declaration = imported === undefined ? scope.declared.get(first) : undefined;
  switch (declaration?.type) {
    case "ClassDeclaration":
      return members.length === 0 ? first : `__sheaf_type(() => ${[first, ...members].join(".")})`;
    case "TSInterfaceDeclaration":
      return "Object";
    case "TSEnumDeclaration":
      // The type of an enum member is that of the enum.
      return `__sheaf_type(() => ${first})`;
    case "TSTypeAliasDeclaration": {
      const inner = withParameters(scope, declaration.typeParameters);
      const erased = new Set([...inner.erased, first]);
      const type = serializedType(declaration.typeAnnotation, { ...inner, erased });
      // As in TypeScript, an alias for a class is not the class.
      return BUILT_IN.has(type) ? type : "Object";
    }
    default:
      return `__sheaf_type(() => ${[imported ?? first, ...members].join(".")})`;
  }
}

const BUILT_IN: ReadonlySet<string> = new Set([
  ...Object.values(KEYWORDS),
  ...Object.values(LITERALS),
]);

function partsOf(name: TSEntityName): string[] {
  if (name.type === "TSQualifiedName") return [...partsOf(name.left), name.right.name];
  return name.type === "Identifier" ? [name.name] : [];
}
