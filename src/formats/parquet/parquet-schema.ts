/**
 * The schema of a Parquet file as a tree. The children of its root are the columns that a job can
 * name. Only its leaves have stored values.
 */

import { type FileMetaData, parquetSchema, type SchemaElement, type SchemaTree } from "hyparquet";
import { EACH_ITEM, type LookedAt } from "../../api/batch.ts";
import { type DataType, required, structOf } from "../../types/data-type.ts";
import type { TimeZone } from "../../types/time-zones.ts";
import { typeOfLeaf } from "./parquet-types.ts";
import { geometryType, nestedType, type ValueType, valueTypeOf } from "./values/value-types.ts";

export interface SchemaNode {
  readonly element: SchemaElement;
  readonly children: readonly SchemaNode[];
  /** The number of repeated fields from the root to this one. */
  readonly repetition: number;
  /** The number of optional or repeated fields from the root to this one. */
  readonly definition: number;
  /** The leaves at or below this node are the chunks [firstLeaf, endLeaf) of a row group. */
  readonly firstLeaf: number;
  readonly endLeaf: number;
  /** The type of a leaf's values; undefined for a group. */
  readonly type: ValueType | undefined;
  /** Set if `type` converts the values to another type than the stored one. */
  readonly readAs?: DataType;
  /** Set if that is because its timestamps are in this zone. */
  readonly zone?: TimeZone;
  /** For a map of which only these keys are read. */
  readonly keys?: readonly string[];
}

/** A column at the top of the schema. */
export interface StoredColumn {
  readonly name: string;
  readonly node: SchemaNode;
  readonly type: ValueType;
  /** Whether it is a list, a map or a structure. */
  readonly isNested: boolean;
}

export function columnsOf(metadata: Pick<FileMetaData, "schema" | "created_by">): StoredColumn[] {
  let leaves = 0;
  const nodeOf = (tree: SchemaTree, above: Pick<SchemaNode, "repetition" | "definition">) => {
    const { element } = tree;
    const { repetition_type: times } = element;
    const levels = {
      repetition: above.repetition + Number(times === "REPEATED"),
      definition: above.definition + Number(times === "REPEATED" || times === "OPTIONAL"),
    };
    const isLeaf = tree.children.length === 0;
    if (isLeaf && element.type === undefined) throw new Error(`"${element.name}" has no type`);
    const firstLeaf = isLeaf ? leaves++ : leaves;
    const children: SchemaNode[] = tree.children.map((child) => nodeOf(child, levels));
    const type = isLeaf ? valueTypeOf(element, metadata.created_by) : undefined;
    return { element, children, ...levels, firstLeaf, endLeaf: leaves, type };
  };
  return parquetSchema(metadata).children.map((tree) => {
    const node = nodeOf(tree, { repetition: 0, definition: 0 });
    const flat = node.repetition === 0 ? node.type : undefined;
    return { name: node.element.name, node, type: flat ?? nestedType, isNested: !flat };
  });
}

/** The leaves at or below a node, in the order of their chunks. */
export function leavesOf(node: SchemaNode): SchemaNode[] {
  return node.children.length === 0 ? [node] : node.children.flatMap(leavesOf);
}

/**
 * A struct with only these fields, a list of such structs, or a map that knows them as its `keys`.
 * A struct keeps at least one, which tells where it is missing.
 */
export function projectedNode(node: SchemaNode, fields: LookedAt | string | undefined): SchemaNode {
  const isRepeated = node.element.repetition_type === "REPEATED";
  if (node.children.length === 0 || isRepeated || typeof fields !== "object") return node;
  const group = groupOf(node);
  if (group.kind === "list" && group.item) {
    const isCounted = fields.size === 1 && fields.has("length");
    const item = projectedNode(group.item, isCounted ? new Map() : fields.get(EACH_ITEM));
    return { ...node, children: [{ ...node.children[0]!, children: [item] }] };
  }
  if (fields.has(EACH_ITEM)) return node;
  if (group.kind !== "struct")
    return group.kind === "map" ? { ...node, keys: [...fields.keys()] } : node;
  const kept = node.children.filter(({ element }) => fields.has(element.name));
  const children = kept.map((it) => projectedNode(it, fields.get(it.element.name)));
  return { ...node, children: kept.length > 0 ? children : node.children.slice(0, 1) };
}

type Group =
  | { readonly kind: "struct" | "variant" }
  /** Without `item`, the repeated field is the item itself. */
  | { readonly kind: "list"; readonly item: SchemaNode | undefined }
  | { readonly kind: "map"; readonly key: SchemaNode; readonly item: SchemaNode };

/** What a node with children stands for. */
export function groupOf(node: SchemaNode): Group {
  const [{ element }, [inner, other]] = [node, node.children];
  const annotation = element.logical_type?.type ?? element.converted_type;
  if (other === undefined && inner?.element.repetition_type === "REPEATED") {
    const [first, second, ...more] = inner.children;
    if (annotation === "LIST")
      return { kind: "list", item: isWrapper(inner, node) ? first : undefined };
    // A map without values is a set of keys.
    if (annotation?.startsWith("MAP") && first !== undefined && more.length === 0)
      return second ? { kind: "map", key: first, item: second } : { kind: "list", item: first };
  }
  return { kind: annotation === "VARIANT" ? "variant" : "struct" };
}

/** Whether the repeated field of a list only wraps the element. If not, it is the element. */
function isWrapper({ element, children }: SchemaNode, list: SchemaNode): boolean {
  if (children.length !== 1 || children[0]!.element.repetition_type === "REPEATED") return false;
  return element.name !== "array" && element.name !== `${list.element.name}_tuple`;
}

/** The logical type of a field. */
export function dataTypeOf(node: SchemaNode): DataType {
  const [type, times] = [occurrenceTypeOf(node), node.element.repetition_type];
  if (times === "OPTIONAL") return type;
  return required(times === "REPEATED" ? { kind: "list", item: required(type) } : type);
}

function occurrenceTypeOf(node: SchemaNode): DataType {
  const { element, children, type } = node;
  if (node.readAs !== undefined) return node.readAs;
  if (type !== undefined)
    return type === geometryType ? encoded(element, { kind: "bytes" }) : typeOfLeaf(element);
  const group = groupOf(node);
  switch (group.kind) {
    case "list": {
      const item = group.item ? dataTypeOf(group.item) : required(occurrenceTypeOf(children[0]!));
      return { kind: "list", item };
    }
    case "map":
      return { kind: "map", key: dataTypeOf(group.key), item: dataTypeOf(group.item) };
    default: {
      const struct = structOf(
        children.map((it) => ({ name: it.element.name, type: dataTypeOf(it) })),
      );
      return group.kind === "variant" ? encoded(element, struct) : struct;
    }
  }
}

function encoded({ logical_type }: SchemaElement, layout: DataType): DataType {
  const annotation = logical_type!;
  return {
    kind: "encoded",
    name: annotation.type.toLowerCase(),
    layout: { ...layout, annotation },
  };
}
