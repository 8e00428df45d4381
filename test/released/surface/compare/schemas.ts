/**
 * Compares the JSON schemas of a body in two versions. Requests that were valid must stay valid,
 * and answers must keep all their fields. So the same change can be harmless in one direction and a
 * difference in the other.
 */
import type { Schema } from "../read/http.ts";
import { lost } from "./records.ts";

export interface Sides {
  /** Name of the body for messages: `the request`. */
  readonly whole: string;
  readonly direction: "sent" | "answered";
  readonly was: Readonly<Record<string, Schema>>;
  readonly is: Readonly<Record<string, Schema>>;
}

const TYPES = ["string", "number", "integer", "boolean", "null", "object", "array"] as const;
/** For requests: a stricter limit refuses values that were valid. */
const UPPER = ["maximum", "maxLength", "maxItems", "maxProperties"] as const;
const LOWER = ["minimum", "minLength", "minItems", "minProperties"] as const;
/** Maximum depth, because a schema may refer to itself. */
const DEPTH_MAX = 12;

/** @param place the field, for example `steps[].output`; "" for the whole body */
export function compareSchemas(
  was: Schema,
  is: Schema,
  sides: Sides,
  place = "",
  depth = 0,
): readonly string[] {
  if (depth > DEPTH_MAX) return [];
  const [before, after] = [variantsOf(was, sides.was), variantsOf(is, sides.is)];
  const types = compareTypes(before.flatMap(typesOf), after.flatMap(typesOf), sides.direction);
  if (types.length > 0) return types.map((problem) => `${named(place, sides)} ${problem}`);
  // Each old variant needs an equivalent new one. If there is none, the nearest one shows what is
  // missing.
  return before.flatMap((variant) => {
    const found = after
      .filter((other) => typesOf(variant).some((type) => typesOf(other).includes(type)))
      .map((other) => compareVariants(variant, other, sides, place, depth));
    return found.toSorted((a, b) => a.length - b.length)[0] ?? [];
  });
}

function compareVariants(
  was: Schema,
  is: Schema,
  sides: Sides,
  place: string,
  depth: number,
): readonly string[] {
  const isSent = sides.direction === "sent";
  const at = (name: string): string => (place === "" ? name : `${place}.${name}`);
  const [required, requires]: readonly (readonly string[])[] = [
    was["required"] ?? [],
    is["required"] ?? [],
  ];
  const fields = Object.entries<Schema>(was["properties"] ?? {}).flatMap(([name, field]) => {
    const other = is["properties"]?.[name];
    return other === undefined
      ? [`${sides.whole} lacks \`${at(name)}\``]
      : compareSchemas(field, other, sides, at(name), depth + 1);
  });
  const inner = [
    ["items", "[]"],
    ["additionalProperties", ".*"],
  ].flatMap(([key = "", sign]) => {
    const [one, other] = [was[key], is[key]];
    return typeof one === "object" && typeof other === "object"
      ? compareSchemas(one, other, sides, `${place}${sign}`, depth + 1)
      : [];
  });
  return [
    ...fields,
    ...inner,
    ...lost(valuesOf(was), valuesOf(is) ?? valuesOf(was)).map(
      (value) =>
        `${named(place, sides)} ${isSent ? "does not take" : "is never"} ${JSON.stringify(value)}`,
    ),
    ...(isSent
      ? [
          ...lost(requires, required).map((name) => `${sides.whole} needs \`${at(name)}\``),
          ...compareBounds(was, is, named(place, sides)),
        ]
      : lost(required, requires).flatMap((name) =>
          is["properties"]?.[name] === undefined ? [] : [`${sides.whole} may lack \`${at(name)}\``],
        )),
  ];
}

function compareTypes(
  was: readonly string[],
  is: readonly string[],
  direction: Sides["direction"],
): readonly string[] {
  const fits = (type: string, types: readonly string[]): boolean =>
    types.includes(type) || (type === "integer" && types.includes("number"));
  if (direction === "sent")
    return was.filter((type) => !fits(type, is)).map((type) => `does not take the type ${type}`);
  return is.filter((type) => !fits(type, was)).map((type) => `can have the type ${type}`);
}

function compareBounds(was: Schema, is: Schema, name: string): readonly string[] {
  const nearer = (key: string, sign: 1 | -1): boolean =>
    is[key] !== undefined && (was[key] === undefined || sign * is[key] < sign * was[key]);
  const found = [
    ...UPPER.filter((key) => nearer(key, 1)),
    ...LOWER.filter((key) => nearer(key, -1)),
  ];
  return found.map((key) => `${name} has ${key} ${is[key]}, and had ${was[key] ?? "none"}`);
}

const named = (place: string, { whole }: Sides): string =>
  place === "" ? whole : `\`${place}\` of ${whole}`;

function variantsOf(schema: Schema, schemas: Readonly<Record<string, Schema>>): readonly Schema[] {
  const name: string | undefined = schema["$ref"]?.split("/").at(-1);
  if (name !== undefined) return variantsOf(schemas[name] ?? {}, schemas);
  const variants: readonly Schema[] | undefined = schema["anyOf"] ?? schema["oneOf"];
  // If the variants only list required fields, they are rules for one object and not different
  // types.
  const isRule = variants?.every((one) => Object.keys(one).join() === "required");
  return variants === undefined || isRule
    ? [schema]
    : variants.flatMap((one) => variantsOf(one, schemas));
}

function typesOf(schema: Schema): readonly string[] {
  if (schema["type"] !== undefined) return [schema["type"]].flat();
  return TYPES;
}

const valuesOf = (schema: Schema): readonly unknown[] | undefined =>
  schema["const"] === undefined ? schema["enum"] : [schema["const"]];
