/**
 * A chat UI sends the bytes of all its files again with each message. This code uploads the new
 * files, and replaces each file by its id, so that a coordinator never has to parse them as JSON.
 */
import { FILE_URL_PREFIX } from "@triad/protocol/words";

interface UiPart {
  readonly type?: unknown;
  url?: unknown;
}
interface UiMessageFields {
  readonly role?: unknown;
  readonly parts?: unknown;
}

const DATA_URL = /^data:[^,]*;base64,/;

/**
 * Returns the body with ids, or the response that rejects an upload. Any other body stays as it is,
 * and the coordinator says what is wrong with it.
 * @param upload sends bytes to `POST /v1/files`
 */
export async function withFileIds(
  body: ArrayBuffer | string,
  upload: (bytes: ArrayBuffer) => Promise<Response>,
): Promise<ArrayBuffer | string | Response> {
  const text = typeof body === "string" ? body : new TextDecoder().decode(body);
  const request = text.includes(";base64,") ? parseChatBody(text) : undefined;
  const messages = [
    request?.messages ?? [],
    request?.["message"] ?? [],
  ].flat() as readonly (UiMessageFields | null)[];
  if (messages.length === 0) return body;
  for (const [at, message] of messages.entries()) {
    for (const part of (Array.isArray(message?.parts)
      ? message.parts
      : []) as readonly (UiPart | null)[]) {
      const bytes = part?.type === "file" ? await decodeDataUrl(part.url) : undefined;
      if (part === null || bytes === undefined) continue;
      // Only the user's newest message has new files. A file's id is its SHA-256, so earlier files
      // need no request.
      const response =
        at === messages.length - 1 && message?.role === "user" ? await upload(bytes) : undefined;
      if (response?.ok === false) return maskUploadError(response);
      await response?.body?.cancel();
      part.url = `${FILE_URL_PREFIX}${await sha256(bytes)}`;
    }
  }
  return JSON.stringify(request);
}

/** Returns nothing for a text that is no JSON. */
export function parseChatBody(
  text: string,
): { readonly [field: string]: unknown; readonly messages?: unknown } | undefined {
  try {
    return (JSON.parse(text) as ReturnType<typeof parseChatBody> | null) ?? undefined;
  } catch {
    // The caller rejects the body, or leaves that to the coordinator.
    return undefined;
  }
}

async function decodeDataUrl(url: unknown): Promise<ArrayBuffer | undefined> {
  if (typeof url !== "string" || !DATA_URL.test(url)) return undefined;
  // Fetching a data URL uses no network. A damaged URL is passed on unchanged.
  return fetch(url).then(
    (response) => response.arrayBuffer(),
    () => undefined,
  );
}

async function sha256(bytes: ArrayBuffer): Promise<string> {
  return Array.from(new Uint8Array(await crypto.subtle.digest("SHA-256", bytes)), (byte) =>
    byte.toString(16).padStart(2, "0"),
  ).join("");
}

/**
 * Replaces the error's message, because the chat UI shows it to a visitor, who must not learn the
 * names and limits of tenants.
 */
async function maskUploadError(response: Response): Promise<Response> {
  const { error } = (parseChatBody(await response.text()) ?? {}) as {
    readonly error?: { readonly code?: string };
  };
  const headers = { "triad-error-code": error?.code ?? "TRIAD_FILE_UNAVAILABLE" };
  return new Response(
    "The file can't be stored, so this message was not passed on. The chat goes on.",
    { status: response.status, headers },
  );
}
