/**
 * Compiles a function that goes through the fields of a record, as with `Object.entries`, for the
 * names that a batch has. Its loops are then unrolled, and each field stays a column. So does a
 * field whose name comes from a table or a varying constant, such as the environment.
 */

import type { Batch } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import type { Expression } from "../../expressions/expression.ts";
import type { FieldsAt } from "../../expressions/front-end/machine.ts";
import type { Path } from "../../expressions/uses.ts";
import type { ChangeBatch } from "../batches/batch-ways.ts";
import { areEqual, asColumn, fieldsOf } from "../batches/columns.ts";

/** An expression, and the answers of `FieldsAt` that it rests on. */
interface Version {
  readonly asked: readonly (readonly [Path, ReturnType<FieldsAt>])[];
  readonly e: Expression | undefined;
}

const VERSIONS_MAX = 8;
/** Compiled loops are kept by expression, so all tasks of a thread must get the same. */
const versionsByOperator = new WeakMap<object, Version[]>();

export function withListedFields(
  operator: object,
  lift: (fieldsAt: FieldsAt) => Expression | undefined,
  compile: (e: Expression) => ChangeBatch | undefined,
): ChangeBatch {
  const versions = versionsByOperator.get(operator) ?? [];
  versionsByOperator.set(operator, versions);
  const changes = new Map<Version, ChangeBatch | undefined>();
  const newVersion = (batch: Batch): Version | undefined => {
    if (versions.length === VERSIONS_MAX) return undefined;
    const paths = new Map<string, Path>();
    const e = lift((path) => {
      paths.set(JSON.stringify(path), path);
      return namesAt(batch, path);
    });
    const asked = Array.from(paths.values(), (path) => [path, namesAt(batch, path)] as const);
    const isUnanswered = asked.length > 0 && !asked.some(([, names]) => names);
    versions.push({ asked, e: isUnanswered ? undefined : e });
    return versions.at(-1);
  };
  return (batch, base) => {
    const fits = ({ asked }: Version) =>
      asked.every(([path, names]) => {
        const own = namesAt(batch, path);
        return own && names ? areEqual(own, names) : own === names;
      });
    const version = versions.find(fits) ?? newVersion(batch);
    if (version?.e === undefined) return undefined;
    if (!changes.has(version)) changes.set(version, compile(version.e));
    const result = changes.get(version)?.(batch, base);
    if (result) noteFastPath("listed fields", batch.rows.length);
    return result;
  };
}

/** Undefined unless each row has an object there, with just these fields. */
function namesAt(batch: Batch, path: Path): readonly string[] | undefined {
  let fields = fieldsOf(asColumn(batch));
  for (const name of path) {
    const column = fields?.columns[fields.names.indexOf(name)];
    fields = column && fieldsOf(column);
  }
  return fields?.isList ? undefined : fields?.names;
}
