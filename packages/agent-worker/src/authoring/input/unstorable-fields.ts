/** The fields of a parsed input that can't be stored, and so are parsed again at each start. */
import { type Checked, isSchema, isZod } from "../answer-schema.ts";
import type { AnswerSchema } from "../turn.ts";
import { parseInput, readGivenInput, validateOnce } from "./parse-input.ts";
import { getOwn, isPlainObject, UNSTORABLE } from "./value-diff.ts";

type Path = readonly string[];

/** A map or a set counts as one field, because its items have no names. */
export function listUnstorableFields(value: unknown): readonly Path[] {
  if (value === UNSTORABLE) return [[]];
  if (value instanceof Map || value instanceof Set)
    return listUnstorableFields([...value]).length > 0 ? [[]] : [];
  if (!isPlainObject(value) && !Array.isArray(value)) return [];
  return Object.entries(value).flatMap(([key, item]) =>
    listUnstorableFields(item).map((path) => [key, ...path]),
  );
}

/** Takes the fields that `stored` lacks from `parsed`. Changes `stored`. */
export function fillFrom(stored: unknown, parsed: unknown): unknown {
  return listUnstorableFields(stored).reduce(
    (value, path) => setField(value, path, getField(parsed, path)),
    stored,
  );
}

/** Parses the fields that `stored` lacks. Changes `stored`. */
export async function fillByParsing(
  stored: unknown,
  text: string,
  schema: AnswerSchema<unknown>,
): Promise<Checked> {
  const raw = readGivenInput(text, schema);
  const parsedParts = new Map<string, Checked>();
  let value = stored;
  for (const path of listUnstorableFields(stored)) {
    const { depth, inner } = findInnerSchema(schema, path);
    const outer = path.slice(0, depth);
    const key = JSON.stringify(outer);
    const parsed =
      parsedParts.get(key) ??
      (await (depth === 0 ? parseInput(text, schema) : validateOnce(getField(raw, outer), inner)));
    parsedParts.set(key, parsed);

    if ("problem" in parsed) return { problem: [...outer, parsed.problem].join(": ") };
    value = setField(value, path, getField(parsed.value, path.slice(depth)));
  }
  return { value };
}

/**
 * The innermost schema that gives the field by itself, so that the refinements of other fields
 * don't run again. Only Zod's objects expose the schemas of their fields.
 */
function findInnerSchema(
  schema: AnswerSchema<unknown>,
  path: Path,
): { readonly depth: number; readonly inner: AnswerSchema<unknown> } {
  let inner = schema;
  for (const [depth, key] of path.entries()) {
    const isObject = isZod(inner) && inner._zod.def.type === "object";
    const field = isObject ? getOwn(Object(inner)._zod.def.shape, key) : undefined;
    if (!isSchema(field)) return { depth, inner };
    inner = field;
  }
  return { depth: path.length, inner };
}

const getField = (value: unknown, path: Path): unknown => path.reduce(getOwn, value);

function setField(root: unknown, path: Path, value: unknown): unknown {
  const key = path.at(-1);
  if (key === undefined) return value;
  Object.defineProperty(getField(root, path.slice(0, -1)), key, { value });
  return root;
}
