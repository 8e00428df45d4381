/**
 * Loads a conversation's history: its latest summary, and the events that the summary does not
 * cover. Each event is read, parsed and counted once in a thread.
 *
 * - H1: The history is read backwards from the dispatch's root, so the hash chain confirms every
 *   event, also a cached one.
 * - H2: A thread that ran the round before needs no request.
 */

import {
  type DecodedEvent,
  type Dispatch,
  decodeEvent,
  findNewestSummary,
  findParts,
  joinTextParts,
  limits,
  redactForUser,
  renderOwnRound,
  type StoredBody,
  type TranscriptEvent,
} from "@triad/protocol";
import { type EventRange, HiddenEvents, readMarker } from "@triad/protocol/internal";
import { countTokens, PinnedCache } from "../core/index.ts";
import { countMessageTokens, FILE_TOKENS } from "../models/output-size.ts";
import { estimateFileTokens } from "../models/shown-files.ts";
import type { EventPages } from "../workspace/sent-files.ts";

/** An event with its messages, and with its whole text. A round has no text. */
export interface Entry
  extends DecodedEvent,
    Pick<TranscriptEvent, "id" | "prev" | "text" | "files"> {
  readonly tokens: number;
  readonly bytes: number;
  /** Set for a marker: an event that hides these other events (the protocol's hidden-events.ts). */
  readonly hides?: readonly EventRange[] | undefined;
  /** The event is hidden, so its content was not read. */
  readonly isUnread?: true;
}

export interface History {
  readonly summary: ReturnType<typeof findNewestSummary>;
  /** Oldest first. */
  readonly entries: readonly Entry[];
  /** There are earlier events that no summary covers. */
  readonly isCut: boolean;
  /**
   * Set if the application's route has hidden events: the first event that is neither summarized
   * nor cut.
   */
  readonly hiddenFrom?: number;
  /** Set together with `hiddenFrom`: the markers that were read, oldest first. */
  readonly markers?: readonly Entry[];
}

export interface EventSource extends EventPages {
  readBody(body: StoredBody): Promise<string>;
}

const CACHE_BYTES_MAX = 64 * 1024 * 1024;
const ENTRY_BYTES = 400;
const PAGE_EVENTS = 64;

export class Histories {
  private readonly cache: PinnedCache<readonly Entry[]>;
  private readonly source: EventSource;

  /** @param bytesMax the limit for conversations without a running task */
  constructor(source: EventSource, bytesMax: number = CACHE_BYTES_MAX) {
    this.cache = new PinnedCache(Math.min(bytesMax, CACHE_BYTES_MAX));
    this.source = source;
  }

  get pinnedBytes(): number {
    return this.cache.pinnedBytes;
  }

  /** Keeps the conversation's history until the returned function is called. */
  pin({ conversation }: Pick<Dispatch, "conversation">): () => void {
    return this.cache.pin(conversation);
  }

  get bytes(): number {
    return this.cache.bytes;
  }

  /**
   * Walks the hash chain backwards from the newest event, until it reaches the events that the
   * latest summary covers. A marker can hide earlier events. Those are still walked, to follow the
   * chain, but their content is not loaded.
   * @param tokensMax reading stops here, if no summary comes before
   * @throws TriadError if pages are missing or do not link
   */
  async load(
    {
      conversation,
      events,
      eventsTotal,
      root,
      user,
      task,
      steered,
      ensemble,
      firstEvent = 1,
    }: Dispatch,
    tokensMax: number,
  ): Promise<History> {
    const cached = this.cache.get(conversation) ?? [];
    // Reserve room in the cache, so that the worker does not count it as free during the load.
    if (cached.length === 0) this.cache.set(conversation, cached, limits.NEW_STEP_BYTES);
    const entries: Entry[] = [];
    let page = events;
    let summary: History["summary"];
    // `id` is the hash that the event number `seq` must have.
    let [seq, id, tokens, bytes] = [eventsTotal, root, 0, 0];
    const hidden = new HiddenEvents({ task, steered });
    const entriesToCache: Entry[] = [];
    let hasReachedTaskMessage = false;
    const getOldestNeededSeq = (): number =>
      Math.max(summary?.from ?? 1, hidden.oldestVisibleSeq, firstEvent);
    const readEvent = async (): Promise<TranscriptEvent> => {
      if (findBySeq(page, seq)?.id !== id) {
        const pageSize = Math.min(PAGE_EVENTS, seq + 1 - getOldestNeededSeq());
        page = await this.source.readBefore(conversation, seq + 1, id, pageSize);
      }
      return findBySeq(page, seq) as TranscriptEvent;
    };
    // An ensemble's member reads back to its task's message even beyond the limit, because no
    // summary covers the members' results.
    for (
      ;
      seq >= getOldestNeededSeq() && (tokens <= tokensMax || (ensemble && !hasReachedTaskMessage));
      seq--
    ) {
      let entry = findBySeq(cached, seq);
      if (entry?.id !== id) entry = createUnreadEntry(await readEvent());
      const head = { seq, type: entry.type, task: entry.task, step: entry.step };
      const isShown = hidden.shows(head, entry.hides);
      if (isShown && entry.isUnread) entry = await this.loadEntry(await readEvent());
      entriesToCache.push(entry);
      id = entry.prev;
      bytes += entry.bytes;
      if (!isShown) continue;
      entries.push(entry);
      summary ??= findNewestSummary([entry]);
      if (entry.type === "opened" && entry.task === task) hasReachedTaskMessage = true;
      // A model gets only the beginning of a huge message. So its size is capped here, or it would
      // use up the limit and hide all earlier events.
      const isHuge = entry.type === "opened" && entry.text.length > limits.INLINE_BODY_BYTES_MAX;
      tokens += isHuge ? Math.min(entry.tokens, tokensMax / 2) : entry.tokens;
    }
    entries.reverse();
    this.cache.set(conversation, entriesToCache.reverse(), bytes);
    const isCut = seq >= getOldestNeededSeq();
    const visibleEntries = redactForUser(entries, user);
    return {
      summary: findNewestSummary(visibleEntries),
      entries: visibleEntries,
      isCut,
      ...(hidden.hasMarker && {
        hiddenFrom: isCut ? seq + 1 : (summary?.from ?? 1),
        markers: entriesToCache.filter(({ hides }) => hides !== undefined),
      }),
    };
  }

  private async loadEntry(event: TranscriptEvent): Promise<Entry> {
    return createEntry(
      event,
      event.body === undefined ? event.text : await this.source.readBody(event.body),
    );
  }
}

/** The list must have consecutive sequence numbers. */
function findBySeq<T extends { readonly seq: number }>(
  list: readonly T[],
  seq: number,
): T | undefined {
  return list[seq - (list[0]?.seq ?? 0)];
}

function createUnreadEntry(event: TranscriptEvent): Entry {
  const { seq, id, prev, type, task, step, by } = event;
  const content = { text: "", messages: [], tokens: 0, bytes: ENTRY_BYTES };
  return {
    seq,
    id,
    prev,
    type,
    task,
    step,
    by,
    ...content,
    hides: readMarker(event),
    isUnread: true,
  };
}

export function createEntry(event: TranscriptEvent, text: string): Entry {
  const { seq, id, prev, type, task, step, by, files } = event;
  const messages = decodeEvent({ ...event, text });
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
    const generatedFiles = [
      ...findParts(messages, "file").flatMap(({ file }) => file ?? []),
      ...findParts(messages, "tool-result").flatMap((part) => part.files ?? []),
    ];
    const renderedMessages = renderOwnRound(messages);
    return {
      ...head,
      text: "",
      tokens:
        renderedMessages.length === 0
          ? 0
          : countMessageTokens(renderedMessages) + generatedFiles.length * FILE_TOKENS,
    };
  }
  const stoppedTokens = messages.reduce(
    (sum, message) =>
      sum + (message.isStopped === true ? countTokens(joinTextParts([message])) : 0),
    0,
  );
  const tokens = (files ?? []).reduce(
    (sum, file) => sum + estimateFileTokens(file),
    countTokens(text) + stoppedTokens,
  );
  return { ...head, text, tokens, ...(files === undefined ? {} : { files }) };
}
