/**
 * A parsed prompt template: text with typed slots, `{{name:type}}` or `{{name:type:required}}`.
 * Nothing in a template or a value is ever evaluated, and braces in a value stay text.
 */

/** The type of a slot. `ref` is a transcript event, by its number or its id. */
export type SlotType =
  | { readonly kind: "text" | "int" | "float" | "bool" | "ref" | "json" }
  | { readonly kind: "enum"; readonly values: readonly string[] }
  | { readonly kind: "list"; readonly of: SlotType };

export interface Slot {
  readonly name: string;
  readonly type: SlotType;
  readonly required: boolean;
}

/** Texts and slots in order. */
export interface Template {
  readonly parts: readonly (string | Slot)[];
  readonly slots: readonly Slot[];
}

/** The type as written in a template, for error messages. */
export function describeType(type: SlotType): string {
  if (type.kind === "enum") return `enum(${type.values.join("|")})`;
  if (type.kind === "list") return `list<${describeType(type.of)}>`;
  return type.kind;
}
