/**
 * Converts a history to messages exactly as feature level 3 did, with the tool calls of other
 * agents as notes. The result must never change, because it identifies the recorded calls of
 * hand-written steps, and the responses in that release's recordings. The loop itself uses
 * `renderEvents` from the protocol package.
 */
import {
  CLUSTER_VOICE,
  type Dispatch,
  type Json,
  limits,
  REFUSED,
  type ReleasedRound as Round,
  releasedRound,
  releasedSummary,
  SUM_UP,
  TRANSFER,
  withFileLines,
} from "@triad/protocol";
import type { ModelMessage } from "ai";
import { beginningWithin, countTokens, fits, withoutThoughts } from "../core/index.ts";
import { countMessageTokens, type Output, readOutputContent } from "../models/output-size.ts";
import { toLoopMessages } from "../models/rounds/round-messages.ts";
import { countOverflow, findSummaryEnd } from "./fit.ts";
import type { History, Entry as NewEntry } from "./history.ts";

interface Entry extends Omit<NewEntry, "messages"> {
  readonly round?: Round;
  /** The round as its own model gets it. */
  readonly messages?: readonly ModelMessage[];
}

const legacyEntryCache = new WeakMap<NewEntry, readonly Entry[]>();

/**
 * Converts an entry to its old form. That form had no entry for a summary, nor for an answer that
 * was kept only as text.
 */
function toLegacyEntries(entry: NewEntry): readonly Entry[] {
  const { messages: rendered, ...rest } = entry;
  if (entry.type !== "round") return [rest];
  const cached = legacyEntryCache.get(entry);
  if (cached !== undefined) return cached;
  const stored = releasedRound(rendered);
  const isKept =
    "calls" in stored &&
    (stored.reply !== undefined ||
      rendered.some(({ parts }) => parts.some(({ type }) => type === "tool-call")));
  const round = isKept ? { ...stored, text: withoutThoughts(stored.text) } : undefined;
  const messages = round && toLoopMessages(round);
  const legacyEntries =
    round === undefined || messages === undefined
      ? []
      : [{ ...rest, round, messages, tokens: countMessageTokens(messages) }];
  legacyEntryCache.set(entry, legacyEntries);
  return legacyEntries;
}

/** The agent and the model for which the history is rendered. */
interface Reader {
  readonly agent: string;
  readonly model: string | undefined;
  readonly tools: Readonly<Record<string, unknown>>;
  /** The tokens that the history may have. */
  readonly room: number;
  /** The reader's task, if an agent has called it. */
  readonly called: string | undefined;
  readonly userFacts: Dispatch["userFacts"];
}

export function createReader(
  { agent, task, called, userFacts }: Dispatch,
  model: Reader["model"],
  tools: Reader["tools"],
  room: number,
): Reader {
  return { agent, model, tools, room, userFacts, called: called === true ? task : undefined };
}

/** The messages of one event. */
interface RenderedEvent {
  readonly seq: number;
  readonly messages: readonly ModelMessage[];
  readonly tokens: number;
}

/** The largest shares of the room. The newest event and a summary always fit together. */
const EVENT_SHARE = 0.7;
const SUMMARY_SHARE = 0.25;

const RESUME_NOTE = "The work on an earlier message goes on.";

/**
 * Triad's notes to the model are in `<triad>` tags, so other text must not be able to forge one.
 */
const escapeNoteTags = (text: string): string =>
  text.replace(/<(?=[\s\p{Cf}]*(?:\/[\s\p{Cf}]*)?triad)/giu, "&lt;");

const createNote = (text: string): ModelMessage => ({
  role: "user",
  content: `<triad>${escapeNoteTags(text)}</triad>`,
});

const truncateToTokens = (text: string, tokensMax: number): string =>
  fits(text, tokensMax)
    ? text
    : beginningWithin(text, tokensMax, (missing) => `… [${missing} more characters are not shown]`);

/**
 * The messages before the events: what is known about the user, the summary, and a note if earlier
 * messages are missing.
 */
function renderOpening(
  { summary, isCut }: History,
  { room, userFacts = {} }: Reader,
): RenderedEvent {
  const factEntries = Object.keys(userFacts)
    .sort()
    .map((name) => [name.slice(limits.USER_FACT_PREFIX.length), userFacts[name]]);
  const texts = [
    ...(factEntries.length === 0
      ? []
      : [
          truncateToTokens(
            `What is remembered about this user: ${JSON.stringify(Object.fromEntries(factEntries))}`,
            Math.floor(room * SUMMARY_SHARE),
          ),
        ]),
    ...(summary === undefined
      ? []
      : [truncateToTokens(releasedSummary(summary), Math.floor(room * SUMMARY_SHARE))]),
    ...(isCut ? ["Earlier messages are not shown."] : []),
  ];
  return { seq: 0, messages: texts.map(createNote), tokens: countTokens(texts.join()) };
}

function renderEntries({ entries: all }: History, reader: Reader): readonly RenderedEvent[] {
  const refusedTasks = new Set(
    all.flatMap(({ type, task, text }) => (type === "ended" && text === REFUSED ? [task] : [])),
  );
  const entries = all.filter(({ task }) => !refusedTasks.has(task)).flatMap(toLegacyEntries);
  const tokensMax = Math.floor(reader.room * EVENT_SHARE);
  const parts = entries.flatMap((entry, i) => {
    const cut = (text: string): string =>
      entry.tokens > tokensMax ? truncateToTokens(text, tokensMax) : text;
    const previous = entries[i - 1];
    const rendered = renderEntry(entry, previous, entries[i + 1], reader, cut);
    if (rendered.length === 0) return [];
    const resumesTask = previous?.type === "ended" && entry.step > 0 && entry.by !== CLUSTER_VOICE;
    const messages = resumesTask ? [createNote(RESUME_NOTE), ...rendered] : rendered;
    return [{ seq: entry.seq, messages, tokens: Math.min(entry.tokens, tokensMax) }];
  });
  // A retried task comes after the answer to a later message. If a history ends with an answer,
  // providers reject it or continue that answer.
  const last = entries.at(-1);
  return last?.type === "ended"
    ? [...parts, { seq: last.seq + 1, messages: [createNote(RESUME_NOTE)], tokens: 0 }]
    : parts;
}

/**
 * Renders one event. `opened` is the message that began a task, `step` an agent's output,
 * `observed` a message that was added without opening a task, and `ended` the end of a task, with
 * its status as the text. CLUSTER_VOICE is the author of Triad's own messages.
 */
function renderEntry(
  entry: Entry,
  previous: Entry | undefined,
  next: Entry | undefined,
  reader: Reader,
  cut: (text: string) => string,
): readonly ModelMessage[] {
  const { type, by, text, step, round } = entry;
  if (round !== undefined) {
    if (isReadersRound(entry, reader)) return entry.messages ?? [];
    // A round without calls is left out. Either its answer was unusable, or the next event repeats
    // it.
    return round.calls.length === 0
      ? []
      : [createNote(cut(describeCalls(by, round)) + describeHandoff(reader, round))];
  }
  if (text === "") return [];
  if (type === "ended") {
    // A completed task needs no note. Nor does one that a newer message has interrupted.
    return text === "completed" || text.endsWith("TRIAD_INTERRUPTED")
      ? []
      : [createNote(`The work on a message above ended early (${text}).`)];
  }
  if (by === CLUSTER_VOICE) return [createNote(cut(text))];
  if (by === "user" && type !== "step") {
    const rendered: ModelMessage = {
      role: "user",
      content: withFileLines(escapeNoteTags(cut(text)), entry.files),
    };
    const isCall = type === "opened" && entry.task === reader.called;
    return isCall
      ? [createNote("Another agent gives you the next message, and gets your answer."), rendered]
      : [rendered];
  }
  const isAnswer = type === "step" && next?.type === "ended" && next.text === "completed";
  // The reader's own round has already shown this answer.
  if (
    isAnswer &&
    previous?.task === entry.task &&
    previous.step === step &&
    isReadersRound(previous, reader)
  )
    return [];
  // An answer to the user, a question in the chat, or an answer in the history that a chat client
  // has sent.
  if (isAnswer || (type === "observed" && (step > 0 || by === "assistant")))
    return [{ role: "assistant", content: cut(text) }];
  return [createNote(`${by} said: ${JSON.stringify(cut(text))}`)];
}

/**
 * Whether a round can be sent as real assistant and tool messages. That needs the same agent, the
 * same model, and all the tools that it has used. Other rounds are described in a note.
 */
function isReadersRound({ by, round }: Entry, { agent, model, tools }: Reader): boolean {
  if (round === undefined || by !== agent || round.model !== model) return false;
  const parts = (round.parts ?? []) as readonly {
    readonly type: string;
    readonly toolName?: string;
  }[];
  const usedToolNames = [
    ...round.calls.map(({ name }) => name),
    ...parts.flatMap(({ type, toolName = "" }) => (type === "tool-call" ? [toolName] : [])),
  ];
  return usedToolNames.every((name) => Object.hasOwn(tools, name));
}

/**
 * Tells the receiver of a hand-off that it is meant, because a model does not know its agent's
 * name.
 */
function describeHandoff({ agent }: Reader, { calls }: Round): string {
  const transfer = calls.find(({ name }) => name.startsWith(TRANSFER));
  return transfer?.name === TRANSFER + agent
    ? `\nYou are ${agent}. Go on with the user's message above.`
    : "";
}

/** Texts are quoted, so that none can pass for another line. */
function describeCalls(
  by: string,
  { text, calls, results, outputs = [], failed = [] }: Round,
): string {
  const lines = calls.map(({ name, input }, i) => {
    const output = (outputs[i] ?? undefined) as Output | undefined;
    const result: Json =
      output === undefined ? (results[i] ?? null) : readOutputContent(output).text;
    return `${by} called ${name}(${JSON.stringify(input)}). ${failed.includes(i) ? "It failed" : "Result"}: ${JSON.stringify(result)}`;
  });
  return [...(text === "" ? [] : [`${by} said: ${JSON.stringify(text)}`]), ...lines].join("\n");
}

/**
 * Joins the messages of these parts. Some providers reject two user messages in a row, or a history
 * that does not begin with one.
 */
function joinMessages(parts: readonly Pick<RenderedEvent, "messages">[]): ModelMessage[] {
  const all: ModelMessage[] = [];
  for (const message of parts.flatMap(({ messages }) => messages)) {
    const last = all.at(-1);
    if (last === undefined && message.role !== "user")
      all.push(createNote("Earlier messages are not shown."));
    if (last?.role === "user" && message.role === "user")
      all[all.length - 1] = { role: "user", content: `${last.content}\n\n${message.content}` };
    else all.push(message);
  }
  return all;
}

/** For a step that writes no summaries: the newest events that fit. */
export function buildStepMessages(history: History, reader: Reader): ModelMessage[] {
  const parts = renderEntries(history, reader);
  const first = countOverflow(parts, reader.room - renderOpening(history, reader).tokens);
  return joinMessages([
    renderOpening(first === 0 ? history : { ...history, isCut: true }, reader),
    ...parts.slice(first),
  ]);
}

/** For a round: its messages, and whether they ask for a summary. */
export function buildReleasedMessages(
  history: History,
  reader: Reader,
): readonly [ModelMessage[], boolean] {
  const opening = renderOpening(history, reader);
  const parts = renderEntries(history, reader);
  const upTo = findSummaryEnd(parts, reader.room, opening.tokens);
  if (upTo === undefined) return [joinMessages([opening, ...parts]), false];
  const covered = parts.filter(({ seq }) => seq < upTo);
  return [
    joinMessages([
      renderOpening(history, { ...reader, userFacts: {} }),
      ...covered,
      { messages: [createNote(SUM_UP)] },
    ]),
    true,
  ];
}
