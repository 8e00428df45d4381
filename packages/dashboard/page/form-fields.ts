/**
 * Turns a JSON Schema into the fields of a form, and what was typed there back into a value. The
 * cluster checks that value. Pure.
 */
import { type Json, longNumberIn, parsedJson, textOf } from "@triad/protocol/words";

type Fields = Readonly<Record<string, Json | undefined>>;

export interface FormField {
  readonly name: string;
  readonly kind: "text" | "number" | "choice" | "json";
  readonly choices: readonly Json[];
  readonly isRequired: boolean;
  /** The field's description in the schema. */
  readonly about: string;
  /** The initial value. */
  readonly given: Json | undefined;
  /** The initial value as the form shows it. */
  readonly text: string;
}

const toObject = (value: Json | undefined): Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value) ? (value as Fields) : {};

/** Empty if neither the schema nor the value names a field. */
export function formFields(schema: Json | undefined, value?: Json): readonly FormField[] {
  const { properties, required } = toObject(schema);
  const values = new Map(Object.entries(toObject(value)));
  return [...new Set([...Object.keys(toObject(properties)), ...values.keys()])].map((name) => {
    const given = values.get(name);
    const {
      type = typeof given,
      enum: enumValues,
      description,
    } = toObject(toObject(properties)[name]);
    const choices = Array.isArray(enumValues)
      ? (enumValues as readonly Json[])
      : type === "boolean"
        ? [true, false]
        : [];
    const kind =
      choices.length > 0
        ? "choice"
        : type === "string"
          ? "text"
          : type === "number" || type === "integer"
            ? "number"
            : "json";
    const text =
      given === undefined
        ? ""
        : kind === "json"
          ? JSON.stringify(given, undefined, 2)
          : textOf(given);
    return {
      name,
      kind,
      choices,
      given,
      text,
      isRequired: Array.isArray(required) && required.includes(name),
      about: textOf(description ?? ""),
    };
  });
}

/** JSON if the text is JSON whose numbers stay exact. Otherwise the text itself. */
export function typedValue(text: string): Json {
  const value = parsedJson(text);
  return value === undefined || longNumberIn(text) !== undefined ? text : value;
}

function parseFieldValue(field: FormField, text: string): Json | undefined {
  if (text === field.text && field.given !== undefined) return field.given;
  if (text === "") return field.kind === "text" && field.isRequired ? "" : undefined;
  if (field.kind === "choice") return field.choices.find((choice) => textOf(choice) === text);
  // Accept a decimal comma, because many phones offer no point. A comma before three digits may
  // separate thousands, so it stays, and the cluster rejects the value.
  if (field.kind === "number") return typedValue(text.replace(/^(-?\d+),(\d{1,2})$/, "$1.$2"));
  return field.kind === "text" ? text : typedValue(text);
}

/** Empty fields are left out, and untouched ones keep their value. */
export function formValue(
  fields: readonly FormField[],
  textByField: ReadonlyMap<string, string>,
): Json {
  const values = fields.map((field) => [
    field.name,
    parseFieldValue(field, textByField.get(field.name) ?? field.text),
  ]);
  return Object.fromEntries(values.filter(([, value]) => value !== undefined));
}
