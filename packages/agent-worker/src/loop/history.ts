/**
 * Loads a conversation's history: its latest summary, and the events that this does not cover. Each
 * event is read, parsed and counted once in a thread.
 *
 * - H1: It is read backwards from the dispatch's root, so the hash chain confirms every event, also
 *   a cached one.
 * - H2: A thread that ran the round before needs no request.
 */
import {
  BoundedMap,
  type Dispatch,
  entriesFor,
  messagesOf,
  newestSummary,
  ownForm,
  partsIn,
  type SaidEntry,
  type StoredBody,
  type TranscriptEvent,
  textIn,
} from "@triad/protocol";
import { countTokens } from "../core/index.ts";
import { tokensOfFile } from "../models/shown-files.ts";
import { FILE_TOKENS, tokensOf } from "../models/told-output.ts";

/** An event with its messages, and with its whole text. A round has no text. */
export interface Entry extends SaidEntry, Pick<TranscriptEvent, "id" | "prev" | "text" | "files"> {
  readonly tokens: number;
  readonly bytes: number;
}

export interface History {
  readonly summary: ReturnType<typeof newestSummary>;
  /** Oldest first. */
  readonly entries: readonly Entry[];
  /** There are earlier events that no summary covers. */
  readonly isCut: boolean;
}

export interface EventSource {
  /** At least one event before `before`, up to it. The last one has the id `next`. */
  readBefore(
    conversation: string,
    before: number,
    next: string,
    most: number,
  ): Promise<readonly TranscriptEvent[]>;
  readBody(body: StoredBody): Promise<string>;
}

const CACHE_BYTES_MAX = 64 * 1024 * 1024;
const ENTRY_BYTES = 400;
const PAGE_EVENTS = 64;

export class Histories {
  private readonly kept = new BoundedMap<readonly Entry[]>(CACHE_BYTES_MAX);
  private readonly source: EventSource;

  constructor(source: EventSource) {
    this.source = source;
  }

  get bytes(): number {
    return this.kept.bytes;
  }

  /**
   * @param tokensMax reading stops here, if no summary comes before
   * @throws TriadError if pages are missing or do not link
   */
  async load(
    { conversation, events, eventsTotal, root, user }: Dispatch,
    tokensMax: number,
  ): Promise<History> {
    const kept = this.kept.get(conversation) ?? [];
    const entries: Entry[] = [];
    let page = events;
    let summary: History["summary"];
    let [seq, id, tokens, bytes] = [eventsTotal, root, 0, 0];
    for (; seq >= (summary?.from ?? 1) && tokens <= tokensMax; seq--) {
      let entry = at(kept, seq);
      if (entry?.id !== id) {
        if (at(page, seq)?.id !== id)
          page = await this.source.readBefore(
            conversation,
            seq + 1,
            id,
            Math.min(PAGE_EVENTS, seq + 1 - (summary?.from ?? 1)),
          );
        entry = await this.entryOf(at(page, seq) as TranscriptEvent);
      }
      entries.push(entry);
      summary ??= newestSummary([entry]);
      id = entry.prev;
      tokens += entry.tokens;
      bytes += entry.bytes;
    }
    entries.reverse();
    this.kept.set(conversation, entries, bytes);
    const shown = entriesFor(entries, user);
    return { summary: newestSummary(shown), entries: shown, isCut: seq >= (summary?.from ?? 1) };
  }

  private async entryOf(event: TranscriptEvent): Promise<Entry> {
    return entryOf(
      event,
      event.body === undefined ? event.text : await this.source.readBody(event.body),
    );
  }
}

function at<T extends { readonly seq: number }>(list: readonly T[], seq: number): T | undefined {
  return list[seq - (list[0]?.seq ?? 0)];
}

export function entryOf(event: TranscriptEvent, text: string): Entry {
  const { seq, id, prev, type, task, step, by, files } = event;
  const messages = messagesOf({ ...event, text });
  const head = {
    seq,
    id,
    prev,
    type,
    task,
    step,
    by,
    messages,
    bytes: ENTRY_BYTES + 2 * (text.length + (event.messages?.length ?? 0)),
  };
  if (type === "round") {
    const made = [
      ...partsIn(messages, "file").flatMap(({ file }) => file ?? []),
      ...partsIn(messages, "tool-result").flatMap((part) => part.files ?? []),
    ];
    const sent = ownForm(messages);
    return {
      ...head,
      text: "",
      tokens: sent.length === 0 ? 0 : tokensOf(sent) + made.length * FILE_TOKENS,
    };
  }
  const stopped = messages.reduce(
    (sum, message) => sum + (message.isStopped === true ? countTokens(textIn([message])) : 0),
    0,
  );
  const tokens = (files ?? []).reduce(
    (sum, file) => sum + tokensOfFile(file),
    countTokens(text) + stopped,
  );
  return { ...head, text, tokens, ...(files === undefined ? {} : { files }) };
}
