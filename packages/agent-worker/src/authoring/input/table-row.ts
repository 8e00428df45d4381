/**
 * Converts a row that `triad run` has read from a table, such as `{ "input.euros": "65" }`, to the
 * object that the agent's schema expects. A cell that could mean two things is rejected.
 */
import { INPUT_COLUMN_PREFIX } from "@triad/protocol/internal";
import type { Checked } from "../answer-schema.ts";
import { type JsonSchema, listBranches } from "./input-schema.ts";
import { CellError, convertCell } from "./table-cell.ts";
import { getOwn, isPlainObject } from "./value-diff.ts";

type TableRow = Readonly<Record<string, string>>;
/** The name of a column below some field, and its cell. */
type Column = readonly [name: string, cell: string];

export function isTableRow(value: unknown): value is TableRow {
  if (!isPlainObject(value)) return false;
  const names = Object.keys(value);
  const isCell = (name: string): boolean =>
    name.startsWith(INPUT_COLUMN_PREFIX) && typeof value[name] === "string";
  return names.length > 0 && names.every(isCell);
}

/** @param root without a JSON Schema, all cells stay texts */
export function convertRow(row: TableRow, root: JsonSchema = {}): Checked {
  const columns = Object.entries(row).map(
    ([name, cell]): Column => [name.slice(INPUT_COLUMN_PREFIX.length), cell],
  );
  try {
    return { value: convertFields(columns, listBranches(root), root, "") };
  } catch (error) {
    if (error instanceof CellError) return { problem: error.message };
    throw error;
  }
}

/** As for the fields of a task, `Order ID` and `order_id` both mean `orderId`. */
const simplify = (name: string): string => name.toLowerCase().replace(/[\s_-]/g, "");

/** @param prefix the path of the object, with a final dot */
function convertFields(
  columns: readonly Column[],
  branches: readonly JsonSchema[],
  root: JsonSchema,
  prefix: string,
): Record<string, unknown> {
  const fieldNames = [...new Set(branches.flatMap((one) => Object.keys(one.properties ?? {})))];
  const additionalSchemas = branches.flatMap((one) => one.additionalProperties || []);
  const findField = (name: string): string => {
    const field = fieldNames.includes(name)
      ? name
      : fieldNames.find((one) => simplify(one) === simplify(name));
    if (field !== undefined || fieldNames.length === 0 || additionalSchemas.length > 0)
      return field ?? name;
    // The schema would drop a misspelt column, and use the field's default.
    throw new CellError(`${prefix}${name}: there is no such field, only ${fieldNames.join(", ")}`);
  };

  const byField = Map.groupBy(columns, ([name]) =>
    fieldNames.includes(name) ? name : findField(name.split(".", 1)[0]!),
  );
  const fields = [...byField].flatMap(([field, fieldColumns]) => {
    const declared = branches.flatMap((one) => getOwn(one.properties, field) ?? []);
    const fieldBranches = (declared.length > 0 ? declared : additionalSchemas).flatMap((one) =>
      listBranches(one, root),
    );
    if (fieldColumns.every(([, cell]) => cell === "")) {
      const isRequired = branches.some((one) => [one.required].flat().includes(field));
      return isRequired && fieldBranches.some((one) => [one.type].flat().includes("null"))
        ? [[field, null]]
        : [];
    }
    return [[field, convertField(field, fieldColumns, fieldBranches, root, prefix + field)]];
  });
  return Object.fromEntries(fields);
}

function convertField(
  field: string,
  columns: readonly Column[],
  branches: readonly JsonSchema[],
  root: JsonSchema,
  path: string,
): unknown {
  const directColumn = columns.find(([name]) => name === field || !name.includes("."));
  if (directColumn === undefined) {
    const nestedColumns = columns.map(
      ([name, cell]): Column => [name.slice(name.indexOf(".") + 1), cell],
    );
    return convertFields(nestedColumns, branches, root, `${path}.`);
  }
  if (columns.length > 1) throw new CellError(`${path}: two columns give this field`);
  return convertCell(directColumn[1], branches, path);
}
