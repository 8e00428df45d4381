/** What the model sees of an MCP tool's result: texts, data, and files as files. */
import { isDeepStrictEqual } from "node:util";

interface Resource {
  readonly uri?: string;
  readonly mimeType?: string;
  readonly text?: string;
  readonly blob?: string;
}

interface Content {
  readonly type: string;
  readonly text?: string;
  /** Of pictures and sounds, as base64. */
  readonly data?: string;
  readonly mimeType?: string;
  readonly resource?: Resource;
}

export interface Called {
  readonly content?: readonly Content[];
  readonly structuredContent?: unknown;
  readonly isError?: boolean;
}

type Part =
  | { readonly type: "text"; readonly text: string }
  | {
      readonly type: "file";
      readonly mediaType: string;
      readonly data: { readonly type: "data"; readonly data: string };
    };

export function outputOf(called: Called): unknown {
  const { content } = called;
  if (content === undefined && called.structuredContent === undefined)
    return { type: "json", value: called };
  const parts = partsOf(called);
  return parts.every(({ type }) => type === "text")
    ? { type: "text", value: joined(parts) }
    : { type: "content", value: parts };
}

export const textOf = (called: Called): string => joined(partsOf(called));

const joined = (parts: readonly Part[]): string =>
  parts.flatMap((part) => (part.type === "text" ? part.text : [])).join("\n");

function partsOf({ content = [], structuredContent: data }: Called): readonly Part[] {
  const parts = content.map(partOf);
  if (data === undefined || data === null || isSaid(data, parts)) return parts;
  return [...parts, { type: "text", text: JSON.stringify(data) }];
}

function partOf(part: Content): Part {
  const { text, data, mimeType, resource } = part;
  if (text !== undefined) return { type: "text", text };
  if (resource?.text !== undefined) return { type: "text", text: resource.text };
  const bytes = data ?? resource?.blob;
  const mediaType = mimeType ?? resource?.mimeType ?? "application/octet-stream";
  return bytes === undefined
    ? { type: "text", text: JSON.stringify(part) }
    : { type: "file", mediaType, data: { type: "data", data: bytes } };
}

/**
 * Most servers repeat their data as text. Those made with FastMCP repeat only the value of its
 * single field, a list as one text for each element.
 */
function isSaid(data: unknown, parts: readonly Part[]): boolean {
  const said = parts.flatMap((part) =>
    part.type === "text" ? [part.text, readJson(part.text)] : [],
  );
  const fields = typeof data === "object" && data !== null ? Object.values(data) : [];
  const forms = [data, ...(fields.length === 1 ? fields : [])];
  const isIn = (value: unknown): boolean => said.some((one) => isDeepStrictEqual(one, value));
  return forms.some(
    (form) => isIn(form) || (Array.isArray(form) && form.length > 0 && form.every(isIn)),
  );
}

function readJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
