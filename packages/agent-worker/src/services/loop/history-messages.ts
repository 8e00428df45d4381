/**
 * Turns a history into the messages for one agent's model. Pure.
 *
 * - M1: An event always gives one reader the same messages. So the prompt only grows between two summaries, and the provider's cache serves it.
 * - M2: A round is sent as it was, with its signed thoughts, only to the agent and the model that made it, and only while the agent has those tools. Providers
 *   refuse anything else. All other readers get a note.
 * - M3: Neither a user nor a tool can write the tag of a note.
 */
import { CLUSTER_VOICE, type Dispatch, type Json, limits, REFUSED } from "@triad/protocol";
import type { ModelMessage } from "ai";
import { beginningWithin, countTokens, fits, withFileLines } from "../../core/index.ts";
import { type Output, toldOf } from "../models/told-output.ts";
import { TRANSFER } from "./agent-tools.ts";
import type { Entry, History, Round } from "./history.ts";

export interface Reader {
  readonly agent: string;
  readonly model: string | undefined;
  readonly tools: Readonly<Record<string, unknown>>;
  /** The tokens that the history may have. */
  readonly room: number;
  /** The reader's task, if an agent has called it. */
  readonly called: string | undefined;
  readonly userFacts: Dispatch["userFacts"];
}

export function readerOf(
  { agent, task, called, userFacts }: Dispatch,
  model: Reader["model"],
  tools: Reader["tools"],
  room: number,
): Reader {
  return { agent, model, tools, room, userFacts, called: called === true ? task : undefined };
}

/** The messages of one event. */
export interface Part {
  readonly seq: number;
  readonly messages: readonly ModelMessage[];
  readonly tokens: number;
}

/** The largest shares of the room. The newest event and a summary always fit together. */
const EVENT_SHARE = 0.7;
const SUMMARY_SHARE = 0.25;

const GOES_ON = "The work on an earlier message goes on.";

/** M3 */
const plain = (text: string): string => text.replace(/<(?=[\s\p{Cf}]*\/?[\s\p{Cf}]*triad)/giu, "&lt;");

export const note = (text: string): ModelMessage => ({ role: "user", content: `<triad>${plain(text)}</triad>` });

const within = (text: string, tokensMax: number): string =>
  fits(text, tokensMax) ? text : beginningWithin(text, tokensMax, (missing) => `… [${missing} more characters are not shown]`);

/** What stands before the events: what is known about the user, the summary, and a word about what is missing. */
export function openingOf({ summary, isCut }: History, { room, userFacts = {} }: Reader): Part {
  const known = Object.keys(userFacts)
    .sort()
    .map((name) => [name.slice(limits.USER_FACT_PREFIX.length), userFacts[name]]);
  const texts = [
    ...(known.length === 0
      ? []
      : [within(`What is remembered about this user: ${JSON.stringify(Object.fromEntries(known))}`, Math.floor(room * SUMMARY_SHARE))]),
    ...(summary === undefined ? [] : [within(summary, Math.floor(room * SUMMARY_SHARE))]),
    ...(isCut ? ["Earlier messages are not shown."] : []),
  ];
  return { seq: 0, messages: texts.map(note), tokens: countTokens(texts.join()) };
}

export function partsOf({ entries: all }: History, reader: Reader): readonly Part[] {
  const refused = new Set(all.flatMap(({ type, task, text }) => (type === "ended" && text === REFUSED ? [task] : [])));
  const entries = all.filter(({ task, summary }) => !refused.has(task) && summary === undefined);
  const tokensMax = Math.floor(reader.room * EVENT_SHARE);
  const parts = entries.flatMap((entry, i) => {
    const cut = (text: string): string => (entry.tokens > tokensMax ? within(text, tokensMax) : text);
    const before = entries[i - 1];
    const said = messagesOfEntry(entry, before, entries[i + 1], reader, cut);
    if (said.length === 0) return [];
    const goesOn = before?.type === "ended" && entry.step > 0 && entry.by !== CLUSTER_VOICE;
    const messages = goesOn ? [note(GOES_ON), ...said] : said;
    return [{ seq: entry.seq, messages, tokens: Math.min(entry.tokens, tokensMax) }];
  });
  // A retried task comes after the answer to a later message. Providers refuse a history that ends with an answer, or continue it.
  const last = entries.at(-1);
  return last?.type === "ended" ? [...parts, { seq: last.seq + 1, messages: [note(GOES_ON)], tokens: 0 }] : parts;
}

function messagesOfEntry(
  entry: Entry,
  before: Entry | undefined,
  next: Entry | undefined,
  reader: Reader,
  cut: (text: string) => string,
): readonly ModelMessage[] {
  const { type, by, text, step, round } = entry;
  if (round !== undefined) {
    if (isOwn(entry, reader)) return entry.messages ?? [];
    // An answer that was asked for again, or one that the next event has too.
    return round.calls.length === 0 ? [] : [note(cut(callsOf(by, round)) + handedTo(reader, round))];
  }
  if (text === "") return [];
  if (type === "ended") {
    // A newer message has taken over, and speaks for itself.
    return text === "completed" || text.endsWith("TRIAD_INTERRUPTED") ? [] : [note(`The work on a message above ended early (${text}).`)];
  }
  if (by === CLUSTER_VOICE) return [note(cut(text))];
  if (by === "user" && type !== "step") {
    const said: ModelMessage = { role: "user", content: withFileLines(plain(cut(text)), entry.files) };
    const isCall = type === "opened" && entry.task === reader.called;
    return isCall ? [note("Another agent gives you the next message, and gets your answer."), said] : [said];
  }
  const isAnswer = type === "step" && next?.type === "ended" && next.text === "completed";
  if (isAnswer && before?.task === entry.task && before.step === step && isOwn(before, reader)) return [];
  // An answer to the user, a question in the chat, or an answer in the history that a chat client has sent.
  if (isAnswer || (type === "observed" && (step > 0 || by === "assistant"))) return [{ role: "assistant", content: cut(text) }];
  return [note(`${by} said: ${JSON.stringify(cut(text))}`)];
}

/** M2 */
function isOwn({ by, round }: Entry, { agent, model, tools }: Reader): boolean {
  if (round === undefined || by !== agent || round.model !== model) return false;
  const parts = (round.parts ?? []) as readonly { readonly type: string; readonly toolName?: string }[];
  const used = [
    ...round.calls.map(({ name }) => name),
    ...parts.flatMap(({ type, toolName = "" }) => (type === "tool-call" ? [toolName] : [])),
  ];
  return used.every((name) => Object.hasOwn(tools, name));
}

/** A model does not know its agent's name. */
function handedTo({ agent }: Reader, { calls }: Round): string {
  const transfer = calls.find(({ name }) => name.startsWith(TRANSFER));
  return transfer?.name === TRANSFER + agent ? `\nYou are ${agent}. Go on with the user's message above.` : "";
}

/** Texts are quoted, so that none can pass for another line. */
function callsOf(by: string, { text, calls, results, outputs = [], failed = [] }: Round): string {
  const lines = calls.map(({ name, input }, i) => {
    const output = (outputs[i] ?? undefined) as Output | undefined;
    const result: Json = output === undefined ? (results[i] ?? null) : toldOf(output).text;
    return `${by} called ${name}(${JSON.stringify(input)}). ${failed.includes(i) ? "It failed" : "Result"}: ${JSON.stringify(result)}`;
  });
  return [...(text === "" ? [] : [`${by} said: ${JSON.stringify(text)}`]), ...lines].join("\n");
}

/** The messages of these parts. Some providers refuse two user messages in a row, or a history that the user does not begin. */
export function messagesIn(parts: readonly Pick<Part, "messages">[]): ModelMessage[] {
  const all: ModelMessage[] = [];
  for (const message of parts.flatMap(({ messages }) => messages)) {
    const last = all.at(-1);
    if (last === undefined && message.role !== "user") all.push(note("Earlier messages are not shown."));
    if (last?.role === "user" && message.role === "user")
      all[all.length - 1] = { role: "user", content: `${last.content}\n\n${message.content}` };
    else all.push(message);
  }
  return all;
}

export const tokensIn = (parts: readonly Part[]): number => parts.reduce((sum, { tokens }) => sum + tokens, 0);

/** How many of the oldest parts must go so that the others fit. The newest one always stays. */
export function tooOld(parts: readonly Part[], tokensMax: number): number {
  let room = tokensMax;
  const last = parts.findLastIndex(({ tokens }) => {
    room -= tokens;
    return room < 0;
  });
  return Math.max(0, Math.min(parts.length - 1, last + 1));
}

/** For a step that writes no summaries: the newest events that fit. */
export function newestMessages(history: History, reader: Reader): ModelMessage[] {
  const parts = partsOf(history, reader);
  const first = tooOld(parts, reader.room - openingOf(history, reader).tokens);
  return messagesIn([openingOf(first === 0 ? history : { ...history, isCut: true }, reader), ...parts.slice(first)]);
}
