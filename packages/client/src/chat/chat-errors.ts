/**
 * Hides the errors of tools and tasks in a coordinator's response to `chatHandler`. Their messages
 * may quote anything, such as a URL with its password, so the browser gets only what `onError`
 * returns.
 */

import { SseParser } from "../sse-parser.ts";
import { takeBody } from "../take-body.ts";

type Fields = Readonly<Record<string, unknown>>;
type Mask = (text: string) => string;

const HIDDEN = "An error occurred.";
/** Most chunks are text, and are passed on without being parsed. */
const MAY_HAVE_ERROR = /"(?:errorText|abort|data-agent)"/;

/** Masks a stream, an opened chat or an error response. Never call this for a file's response. */
export async function maskErrors(
  response: Response,
  onError: ((error: Error) => string | undefined) | undefined,
): Promise<Response["body"] | string> {
  const code = response.headers.get("triad-error-code");
  const mask: Mask = (text) => {
    const shown = onError?.(Object.assign(new Error(text), code && { code }));
    if (typeof shown === "string") return shown;
    // The message of a rejected request is Triad's own, and tells the user what to change.
    return response.ok ? HIDDEN : text;
  };
  const type = response.headers.get("content-type") ?? "";
  if (response.body === null) return null;
  if (type.startsWith("text/event-stream")) return response.body.pipeThrough(maskStream(mask));
  if (!type.startsWith("application/json"))
    return response.ok ? takeBody(response) : mask(await response.text());
  const body = (await response.json()) as Fields;
  if (!response.ok) {
    const { details: _, ...error } = Object(body["error"]);
    return JSON.stringify({ error: maskField(error, "message", mask) });
  }
  const messages = (body["messages"] as readonly { parts: readonly Fields[] }[] | undefined)?.map(
    (message) => ({ ...message, parts: message.parts.map((part) => maskPart(part, mask)) }),
  );
  return JSON.stringify({ ...maskField(body, "error", mask), messages });
}

function maskStream(mask: Mask): TransformStream<Uint8Array, Uint8Array<ArrayBuffer>> {
  const parser = new SseParser(Number.POSITIVE_INFINITY);
  const [decoder, encoder] = [new TextDecoder(), new TextEncoder()];
  return new TransformStream({
    transform(bytes, controller) {
      const events = parser.feed(decoder.decode(bytes, { stream: true })).map(({ data }) => {
        const masked = MAY_HAVE_ERROR.test(data)
          ? JSON.stringify(maskPart(JSON.parse(data), mask))
          : data;
        return `data: ${masked}\n\n`;
      });
      // The coordinator's comments keep proxies from closing a silent stream.
      controller.enqueue(encoder.encode(events.join("") || ":\n\n"));
    },
  });
}

/** For a chunk of a stream, and for a part of a message. */
export function maskPart(part: Fields, mask: Mask): Fields {
  if (part["type"] === "abort") return maskField(part, "reason", mask);
  if (part["type"] === "data-agent") return { ...part, data: maskCalledAgent(part["data"], mask) };
  return maskField(part, "errorText", mask);
}

function maskCalledAgent(data: unknown, mask: Mask): unknown {
  const { parts } = Object(data);
  if (!Array.isArray(parts)) return data;
  return {
    ...Object(data),
    parts: parts.map((part) => maskCalledAgent(maskField(part, "error", mask), mask)),
  };
}

function maskField(fields: Fields, name: string, mask: Mask): Fields {
  const text = fields[name];
  return typeof text === "string" ? { ...fields, [name]: mask(text) } : fields;
}
