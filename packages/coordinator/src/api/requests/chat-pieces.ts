/**
 * A browser sends its whole chat with each request to a chat agent. To store only what is new, the
 * request is cut into pieces, each identified by its hash. New pieces are joined into packs that
 * are stored with the task. A piece that an earlier task has stored becomes a reference (a span)
 * into that task's pack.
 */
import { hash } from "node:crypto";
import { limits, TriadError } from "@triad/protocol";
import { CHAT_PIECES_MAX, type ChatAgentRequest, type ChatSpan } from "@triad/protocol/internal";
import { readChatRequestAt } from "../../rules/state/features/chats/chat-agents.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

/**
 * Each kind has its own packs, so a worker that loads a message does not load an old `body` too.
 */
type Kind = "body" | "message" | "file";

interface Piece {
  readonly kind: Kind;
  readonly text: string;
  readonly digest: string;
}

/** The bytes of a data URL, and a PNG, JPEG, GIF or WebP as tools return it. */
const FILE_BYTES = /(?:;base64,|"(?=iVBOR|\/9j\/|R0lGOD|UklGR))[A-Za-z0-9+/=]+/g;
const FILE_LENGTH_MIN = 1_024;
/** A worker's thread caches a body up to this size. */
const PACK_LENGTH_MAX = limits.VALUE_BYTES_MAX;
const DIGEST_LENGTH = 22;
const TASKS_SEARCHED = 2_048;

/** @throws TriadError TRIAD_BODY_TOO_LARGE */
export function packRequest(
  state: StateReader,
  conversation: string | undefined,
  body: unknown,
  messages: readonly { readonly role: string }[],
): Pick<ChatAgentRequest, "packs" | "spans"> {
  const cutMessages = (some: readonly object[]): Piece[] =>
    some.flatMap((one) => [...cut(one, "message")]);
  const earlierCount = messages.length - Number(messages.at(-1)?.role !== "assistant");
  const bodyPieces = [...cut(body, "body")];
  const newMessage = cutMessages(messages.slice(earlierCount));
  const pieces = [...bodyPieces, ...cutMessages(messages.slice(0, earlierCount)), ...newMessage];
  checkCount(pieces);

  const spansByDigest = indexEarlierPieces(state, conversation ?? "");
  checkNewBytes([...bodyPieces, ...newMessage].filter(({ digest }) => !spansByDigest.has(digest)));

  const packs: { readonly kind: Kind; text: string; readonly index: string[] }[] = [];
  const store = ({ kind, text, digest }: Piece): ChatSpan => {
    let pack = packs.findLast((one) => one.kind === kind);
    if (pack === undefined || pack.text.length + text.length > PACK_LENGTH_MAX) {
      pack = { kind, text: "", index: [] };
      packs.push(pack);
    }
    const from = pack.text.length;
    pack.text += text;
    pack.index.push(`${digest}:${text.length}`);
    // `place` is the position in the conversation of the task that has the pack. 0 means the new
    // task.
    return { place: 0, pack: packs.indexOf(pack), from, to: pack.text.length };
  };

  const spans: ChatSpan[] = [];
  for (const piece of pieces) {
    const span = spansByDigest.get(piece.digest) ?? store(piece);
    spansByDigest.set(piece.digest, span);
    const last = spans.at(-1);
    if (last?.place === span.place && last.pack === span.pack && last.to === span.from) {
      spans[spans.length - 1] = { ...last, to: span.to };
    } else {
      spans.push(span);
    }
  }
  return { spans, packs: packs.map(({ text, index }) => ({ text, index: index.join(" ") })) };
}

/**
 * Cuts a value's JSON into pieces. A file is a separate piece, so that it is not stored again when
 * the message around it grows.
 */
function* cut(value: unknown, kind: Kind): Generator<Piece> {
  const line = `${JSON.stringify(value)}\n`;
  let at = 0;
  for (const { 0: file, index } of line.matchAll(FILE_BYTES)) {
    if (file.length < FILE_LENGTH_MIN) {
      continue;
    }
    yield* split(line.slice(at, index), kind);
    yield* split(file, "file");
    at = index + file.length;
  }
  yield* split(line.slice(at), kind);
}

/** Each piece must fit a pack. A pack is stored as UTF-8, so none may end inside a surrogate pair. */
function* split(fullText: string, kind: Kind): Generator<Piece> {
  for (let from = 0; from < fullText.length; ) {
    const end = from + PACK_LENGTH_MAX;
    const to = (fullText.codePointAt(end - 1) ?? 0) > 0xffff ? end - 1 : end;
    const text = fullText.slice(from, to);
    yield { kind, text, digest: hash("sha256", text, "base64url").slice(0, DIGEST_LENGTH) };
    from = to;
  }
}

function checkCount(pieces: readonly Piece[]): void {
  if (pieces.length > CHAT_PIECES_MAX) {
    const message = `A request may have ${CHAT_PIECES_MAX - 1} messages, and a file counts as two. Leave out old messages in the route.`;
    throw new TriadError("TRIAD_BODY_TOO_LARGE", message);
  }
}

/**
 * Limits the size of `body` and the new message. Earlier messages don't count, even if Triad has not
 * stored them: a long answer first comes back with the next request, a rejected message stays in
 * the history, and a chat may have begun elsewhere. Rejecting them would block the chat for good.
 */
function checkNewBytes(pieces: readonly Piece[]): void {
  const texts = pieces.filter(({ kind }) => kind !== "file");
  const bytes = texts.reduce((sum, { text }) => sum + Buffer.byteLength(text), 0);
  const bytesMax = limits.VALUE_BYTES_MAX;
  if (bytes > bytesMax) {
    const message = `Without their files, \`body\` and the new message have ${bytes} bytes; at most ${bytesMax} are allowed. Send a long text as a file.`;
    throw new TriadError("TRIAD_BODY_TOO_LARGE", message, { bytes, bytesMax });
  }
}

/** A pack's `index` lists its pieces in order, as `digest:length` with spaces between them. */
function indexEarlierPieces(state: StateReader, conversation: string): Map<string, ChatSpan> {
  const spansByDigest = new Map<string, ChatSpan>();
  const newest = state.conversation(conversation)?.opened ?? 0;
  for (let place = newest; place > Math.max(0, newest - TASKS_SEARCHED); place--) {
    const { packs = [] } = readChatRequestAt(state, conversation, place) ?? {};
    for (const [pack, { index }] of packs.entries()) {
      let from = 0;
      for (const entry of index.split(" ")) {
        const to = from + Number(entry.slice(DIGEST_LENGTH + 1));
        spansByDigest.set(entry.slice(0, DIGEST_LENGTH), { place, pack, from, to });
        from = to;
      }
    }
  }
  return spansByDigest;
}
