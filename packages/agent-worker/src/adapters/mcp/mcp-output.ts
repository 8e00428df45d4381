/** Converts an MCP tool's result to what the model gets: texts, data, and files as files. */
import { posix } from "node:path";
import querystring from "node:querystring";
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

/** The result of MCP's `tools/call`. */
export interface McpToolResult {
  readonly content?: readonly Content[];
  readonly structuredContent?: unknown;
  readonly isError?: boolean;
  readonly _meta?: Readonly<Record<string, unknown>>;
}

type Part =
  | { readonly type: "text"; readonly text: string }
  | {
      readonly type: "file";
      readonly mediaType: string;
      readonly filename?: string;
      readonly data: { readonly type: "data"; readonly data: string };
    };

/**
 * Marks a result, in its `_meta`, whose files have names and are shown only once. Results that
 * release 0.5.0 has recorded lack the mark and keep their old form, because recorded model calls
 * are identified by it.
 */
const NAMED_FILES = "triad/namedFiles";

export function markFiles(result: McpToolResult): McpToolResult {
  const hasFiles = result.content?.some((part) => toPart(part).type === "file");
  return hasFiles ? { ...result, _meta: { ...result._meta, [NAMED_FILES]: true } } : result;
}

export function outputOf(result: McpToolResult): unknown {
  const { content } = result;
  if (content === undefined && result.structuredContent === undefined)
    return { type: "json", value: result };
  const parts = toParts(result);
  return parts.every(({ type }) => type === "text")
    ? { type: "text", value: joinTexts(parts) }
    : { type: "content", value: parts };
}

export const textOf = (result: McpToolResult): string => joinTexts(toParts(result));

const joinTexts = (parts: readonly Part[]): string =>
  parts.flatMap((part) => (part.type === "text" ? part.text : [])).join("\n");

function toParts({ content = [], structuredContent: data, _meta }: McpToolResult): readonly Part[] {
  const isNamed = _meta?.[NAMED_FILES] === true;
  const parts = content.map(isNamed ? toNamedPart : toPart);
  if (data === undefined || data === null || isRepeatedInText(data, parts)) return parts;
  const files = new Set<unknown>(
    parts.flatMap((part) => (isNamed && part.type === "file" ? part.data.data : [])),
  );
  const text = JSON.stringify(data, (_key, value) => (files.has(value) ? "(see the file)" : value));
  return [...parts, { type: "text", text }];
}

function toNamedPart(content: Content): Part {
  const part = toPart(content);
  const [path = ""] = content.resource?.uri?.split(/[?#]/) ?? [];
  const filename = path.startsWith("data:") ? "" : posix.basename(querystring.unescape(path));
  return part.type === "file" && filename !== "" ? { ...part, filename } : part;
}

function toPart(part: Content): Part {
  const { text, data, mimeType, resource } = part;
  if (typeof text === "string") return { type: "text", text };
  if (typeof resource?.text === "string") return { type: "text", text: resource.text };
  const bytes = data ?? resource?.blob;
  const mediaType = mimeType ?? resource?.mimeType ?? "application/octet-stream";
  return typeof bytes !== "string"
    ? { type: "text", text: JSON.stringify(part) }
    : { type: "file", mediaType, data: { type: "data", data: bytes } };
}

/**
 * Most servers repeat their data as text. Those made with FastMCP repeat only the value of its
 * single field, a list as one text for each element.
 */
function isRepeatedInText(data: unknown, parts: readonly Part[]): boolean {
  const texts = parts.flatMap((part) =>
    part.type === "text" ? [part.text, readJson(part.text)] : [],
  );
  const fields = typeof data === "object" && data !== null ? Object.values(data) : [];
  const candidates = [data, ...(fields.length === 1 ? fields : [])];
  const appearsInText = (value: unknown): boolean =>
    texts.some((one) => isDeepStrictEqual(one, value));
  return candidates.some(
    (form) =>
      appearsInText(form) || (Array.isArray(form) && form.length > 0 && form.every(appearsInText)),
  );
}

function readJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
