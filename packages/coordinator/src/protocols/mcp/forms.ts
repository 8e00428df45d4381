/**
 * Converts a question to an MCP elicitation form, and the filled form to an answer. A form has only
 * flat fields, so any other value is requested as JSON text. The cluster still validates the answer
 * against the whole schema.
 */
import type { Json } from "@triad/protocol";
import { z } from "zod";
import type { Question } from "../parts/questions.ts";

export interface FilledForm {
  readonly action: "accept" | "decline" | "cancel";
  readonly content?: Readonly<Record<string, Json>> | null | undefined;
}

export const filledForm: z.ZodType<FilledForm> = z.object({
  action: z.enum(["accept", "decline", "cancel"]),
  content: z
    .record(z.string(), z.union([z.string(), z.number(), z.boolean(), z.array(z.string())]))
    .nullish(),
});

/** Parsing drops the keywords that forms don't have. */
const field = z.object({
  type: z.enum(["string", "number", "integer", "boolean"]),
  title: z.string().optional(),
  description: z.string().optional(),
  enum: z.array(z.string()).optional(),
  minimum: z.number().optional(),
  maximum: z.number().optional(),
});
const fields = z.object({
  type: z.literal("object"),
  properties: z.record(z.string(), field),
  required: z.array(z.string()).optional(),
});

export function formOf(
  { text, choices, schema }: Question,
  validationError: string | undefined,
): object {
  const asText = {
    type: "string",
    enum: choices,
    description: schema && `JSON by this schema: ${JSON.stringify(schema)}`,
  };
  const answer = (choices === undefined ? field.safeParse(schema).data : undefined) ?? asText;
  const requestedSchema = fields.safeParse(schema).data ?? {
    type: "object",
    properties: { answer },
    required: ["answer"],
  };
  const message = validationError === undefined ? text : `${validationError}\n\n${text}`;
  return { method: "elicitation/create", params: { mode: "form", message, requestedSchema } };
}

/** Undefined if the person gave no answer. To decline means "no" where that is a choice. */
export function readFormAnswer(
  { action, content }: FilledForm,
  { choices, schema }: Question,
): Json | undefined {
  if (action === "accept")
    return fields.safeParse(schema).success ? (content ?? {}) : content?.["answer"];
  return action === "decline" && choices?.includes("no") === true ? "no" : undefined;
}
