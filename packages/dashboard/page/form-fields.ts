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
  readonly about: string;
  /** Its value at first, and that value as the field shows it. */
  readonly given: Json | undefined;
  readonly text: string;
}

const objectOf = (value: Json | undefined): Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value) ? (value as Fields) : {};

/** Empty if neither the schema nor the value names a field. */
export function formFields(schema: Json | undefined, value?: Json): readonly FormField[] {
  const { properties, required } = objectOf(schema);
  const values = new Map(Object.entries(objectOf(value)));
  return [...new Set([...Object.keys(objectOf(properties)), ...values.keys()])].map((name) => {
    const given = values.get(name);
    const { type = typeof given, enum: listed, description } = objectOf(objectOf(properties)[name]);
    const choices = Array.isArray(listed)
      ? (listed as readonly Json[])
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

function valueIn(field: FormField, text: string): Json | undefined {
  if (text === field.text && field.given !== undefined) return field.given;
  if (text === "") return field.kind === "text" && field.isRequired ? "" : undefined;
  if (field.kind === "choice") return field.choices.find((choice) => textOf(choice) === text);
  // Accept a decimal comma, because many phones offer no point. A comma before three digits may
  // separate thousands, so it stays, and the cluster rejects the value.
  if (field.kind === "number") return typedValue(text.replace(/^(-?\d+),(\d{1,2})$/, "$1.$2"));
  return field.kind === "text" ? text : typedValue(text);
}

/** Empty fields are left out, and untouched ones keep their value. */
export function formValue(fields: readonly FormField[], typed: ReadonlyMap<string, string>): Json {
  const values = fields.map((field) => [
    field.name,
    valueIn(field, typed.get(field.name) ?? field.text),
  ]);
  return Object.fromEntries(values.filter(([, value]) => value !== undefined));
}
