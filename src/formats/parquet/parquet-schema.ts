/**
 * The schema of a Parquet file as a tree. The children of its root are the columns that a job can
 * name. Only its leaves have stored values.
 */

import { type FileMetaData, parquetSchema, type SchemaElement, type SchemaTree } from "hyparquet";
import { nestedType, type ValueType, valueTypeOf } from "./values/value-types.ts";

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
