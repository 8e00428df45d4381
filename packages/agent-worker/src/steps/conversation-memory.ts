/**
 * Caches conversations in a step thread. Older events are loaded when needed and checked against
 * the hash chain. An actor stays on its thread, so each page is loaded once per thread, not once
 * per step.
 *
 * - Only events that the hash chain confirms are shown. A page that does not link to the known
 *   events is an error.
 * - Memory is bounded. The least recently used conversations are dropped first. Of one
 *   conversation, the newest RECALL_BYTES_MAX are kept.
 */

import {
  type Dispatch,
  type Json,
  limits,
  type StoredBody,
  spoken,
  type TranscriptEvent,
  TriadError,
  utf8Length,
} from "@triad/protocol";
import { ExpiringMap } from "@triad/protocol/internal";
import type { Recalled } from "../authoring/file-types.ts";
import { type Meaning, relevanceOf, type Sha256Hex, verifyEvents } from "../core/index.ts";
import { Histories } from "../loop/history.ts";
import type { TranscriptReader } from "../ports.ts";
import { SentFiles } from "../workspace/sent-files.ts";
import { recallScores } from "./recall-rank.ts";
import { StepFiles } from "./step-files.ts";
import type { Search } from "./user-recall.ts";

/**
 * The limits for one conversation, and for all conversations of a thread. Large outputs are not
 * cached, but loaded each time.
 */
const RECALL_BYTES_MAX = 8 * 1024 * 1024;
const CACHE_BYTES_MAX = 4 * RECALL_BYTES_MAX;

export class ConversationMemory {
  readonly histories: Histories;
  readonly sentFiles: SentFiles = new SentFiles(this);
  /** By conversation: consecutive and verified events, oldest first. */
  private readonly eventCache = new ExpiringMap<readonly TranscriptEvent[]>(CACHE_BYTES_MAX);
  readonly reader: TranscriptReader;
  readonly files: StepFiles;
  private readonly sha256: Sha256Hex;
  /** Stored texts by their hashes. Each step needs its input, and each replay all results so far. */
  private readonly bodyCache: ExpiringMap<string>;

  /** @param cacheBytesMax a lower limit for the caches of a thread with little memory */
  constructor(
    reader: TranscriptReader,
    sha256: Sha256Hex,
    cacheBytesMax: number = Number.POSITIVE_INFINITY,
  ) {
    this.histories = new Histories(this, cacheBytesMax);
    this.bodyCache = new ExpiringMap(Math.min(cacheBytesMax, CACHE_BYTES_MAX));
    this.reader = reader;
    this.files = new StepFiles(reader);
    this.sha256 = sha256;
  }

  get bytes(): number {
    return this.eventCache.bytes + this.histories.bytes + this.files.bytes + this.bodyCache.bytes;
  }

  /**
   * The events that are available without a request: the cached ones, followed by those of the
   * dispatch.
   */
  atHand(dispatch: Dispatch): readonly TranscriptEvent[] {
    const cached = this.eventCache.get(dispatch.conversation) ?? [];
    const first = dispatch.events[0];
    if (first === undefined) return cached.at(-1)?.id === dispatch.root ? cached : [];
    const before = cached.filter((event) => event.seq < first.seq);
    return before.at(-1)?.id === first.prev ? [...before, ...dispatch.events] : dispatch.events;
  }

  /**
   * Loads the conversation up to the dispatch, or at least its last `eventsMax` events. Stops at
   * RECALL_BYTES_MAX.
   * @throws TriadError if pages are missing or do not link
   */
  async load(
    dispatch: Dispatch,
    eventsMax: number = Number.POSITIVE_INFINITY,
  ): Promise<readonly TranscriptEvent[]> {
    let events = this.atHand(dispatch);
    verifyEvents(dispatch.events, dispatch.root, this.sha256);
    let bytes = countBytes(events);
    while (bytes < RECALL_BYTES_MAX && spoken(events).length < eventsMax) {
      const from = getFirstSeq(events, dispatch.eventsTotal + 1);
      const remainingCount = from - (dispatch.firstEvent ?? 1);
      if (remainingCount <= 0) break;
      const expectedHash = events[0]?.prev ?? dispatch.root;
      const page = await this.readBefore(dispatch.conversation, from, expectedHash, remainingCount);
      events = [...page, ...events];
      bytes += countBytes(page);
    }
    this.eventCache.set(dispatch.conversation, events, bytes);
    return events;
  }

  /** The k events that match the query best, best first. */
  async recall(dispatch: Dispatch, { query, k, cosinesOf }: Search): Promise<readonly Recalled[]> {
    const events = (await this.loadSearchableEvents(dispatch)).filter(
      (event) => buildSearchText(event) !== "",
    );
    // The task's own input often contains the words of the query. That says nothing about the
    // message before it, so the input does not count as its neighbour.
    const getNeighbourGroup = ({ task, type }: TranscriptEvent): string =>
      task === dispatch.task && type === "opened" ? "input" : "";
    const messages = events.map((event) => ({
      by: event.by,
      text: buildSearchText(event),
      conversation: getNeighbourGroup(event),
    }));
    return this.selectBest(events, recallScores(query, messages, await cosinesOf(messages)), k);
  }

  /**
   * Like `recall`, for a step that began under an earlier release. It keeps that release's ranking,
   * so that a replay has the same hits.
   */
  async recallAsBefore(
    dispatch: Dispatch,
    query: string,
    k: number,
    meaningOf?: (newestFirst: readonly string[]) => Promise<Meaning>,
  ): Promise<readonly Recalled[]> {
    const events = await this.loadSearchableEvents(dispatch);
    const texts = events.map(buildSearchText);
    const meaning = await meaningOf?.(texts.map((text) => text || "-"));
    const scores = relevanceOf(
      query,
      events.map(({ by }, i) => `${by} ${texts[i]}`),
      meaning,
    );
    return this.selectBest(events, scores, k);
  }

  /** Newest first. */
  private async loadSearchableEvents(dispatch: Dispatch): Promise<readonly TranscriptEvent[]> {
    return spoken(await this.load(dispatch))
      .filter((event) => event.type !== "ended")
      .reverse();
  }

  private selectBest(
    events: readonly TranscriptEvent[],
    scores: readonly number[],
    k: number,
  ): Promise<readonly Recalled[]> {
    const hits = events
      .map((event, index) => ({ event, score: scores[index] ?? 0 }))
      .filter((found) => found.score > 0)
      .sort((a, b) => b.score - a.score || b.event.seq - a.event.seq)
      .slice(0, k);
    return this.withWholeTexts(hits);
  }

  /**
   * The facts at the time of the dispatch.
   * @throws TriadError if pages are missing or do not link
   */
  async latestFacts({
    conversation,
    facts,
    eventsTotal,
    newer,
    newerFacts = {},
  }: Dispatch): Promise<Readonly<Record<string, Json>>> {
    // A coordinator of 1.1.0 sends no `newerFacts`, and only the events show the changes.
    const changed = new Map(Object.entries(newerFacts));
    for (let { seq, root } = newer ?? { seq: 0, root: "" }; seq > eventsTotal; ) {
      const page = await this.readBefore(conversation, seq + 1, root, seq - eventsTotal);
      for (const event of page.toReversed())
        for (const [name, value] of Object.entries(event.facts))
          if (!changed.has(name)) changed.set(name, value);
      seq -= page.length;
      root = page[0]?.prev ?? "";
    }
    return Object.fromEntries(
      [...new Map([...Object.entries(facts), ...changed])].filter(([, value]) => value !== null),
    );
  }

  /** Loads a text that is stored in chunks. @throws TriadError if it can't be loaded in time */
  async readBody(body: StoredBody): Promise<string> {
    const text = this.bodyCache.get(body.ref) ?? (await this.reader.readBody(body));
    if (body.bytes <= limits.VALUE_BYTES_MAX) this.bodyCache.set(body.ref, text, body.bytes);
    return text;
  }

  /**
   * The full text of an event, even if the transcript holds only its beginning.
   * @throws TriadError if it can't be loaded in time
   */
  async textOf(event: TranscriptEvent): Promise<string> {
    return event.body === undefined ? event.text : this.reader.readBody(event.body);
  }

  /**
   * Search sees only the beginning of a large output. The results get their full texts, best match
   * first, up to RECALL_BODIES_BYTES_MAX.
   */
  private async withWholeTexts(hits: readonly Recalled[]): Promise<readonly Recalled[]> {
    let remainingBytes = limits.RECALL_BODIES_BYTES_MAX;
    const fullHits: Recalled[] = [];
    for (const recalled of hits) {
      const { event, score } = recalled;
      const bytes = event.body?.bytes ?? 0;
      const fits = bytes <= remainingBytes;
      if (fits) remainingBytes -= bytes;
      fullHits.push(
        bytes > 0 && fits
          ? { event: { ...event, text: await this.textOf(event) }, score }
          : recalled,
      );
    }
    return fullHits;
  }

  /**
   * Loads events before `before`. A coordinator returns a range from its start and may cut it at
   * its size limit. So if a page does not reach `before`, the rest follows. If much is left, the
   * range begins later instead.
   */
  async readBefore(
    conversation: string,
    before: number,
    expectedHash: string,
    eventsMax: number = PAGE_EVENTS,
  ): Promise<readonly TranscriptEvent[]> {
    let from = Math.max(1, before - Math.min(eventsMax, PAGE_EVENTS));
    let events: readonly TranscriptEvent[] = [];
    for (;;) {
      const page = await this.reader.read(conversation, from, before - 1);
      const last = page.at(-1);
      if (page[0]?.seq !== from || last === undefined) {
        throw new TriadError(
          "TRIAD_FRAME_INVALID",
          `a coordinator did not send event ${from} of the conversation`,
          { from },
        );
      }
      events = [...events, ...page];
      const missing = before - 1 - last.seq;
      if (missing <= 0) {
        verifyEvents(events, expectedHash, this.sha256);
        return events;
      }
      if (missing <= FURTHER_PAGES_MAX * page.length) from += page.length;
      else [from, events] = [before - page.length, []];
    }
  }
}

/** Events per request. A page may hold fewer. */
const PAGE_EVENTS = 512;
const FURTHER_PAGES_MAX = 3;

function getFirstSeq(events: readonly TranscriptEvent[], otherwise: number): number {
  return events[0]?.seq ?? otherwise;
}

const EVENT_BYTES = 300;

function countBytes(events: readonly TranscriptEvent[]): number {
  return events.reduce(
    (sum, event) =>
      sum + EVENT_BYTES + utf8Length(event.text) + utf8Length(JSON.stringify(event.facts)),
    0,
  );
}

const buildSearchText = (event: TranscriptEvent): string =>
  [event.text, formatFact(event), ...(event.files ?? []).map(({ name }) => name)].join(" ").trim();

function formatFact(event: TranscriptEvent): string {
  return Object.entries(event.facts)
    .map(([name, value]) => `${name} ${typeof value === "string" ? value : JSON.stringify(value)}`)
    .join(" ");
}
