/** Builds what a round asks its model: the next move, or a summary if the history no longer fits. */
import { hash } from "node:crypto";
import type { Dispatch, Json } from "@triad/protocol";
import { countTokens } from "../../core/index.ts";
import type { AgentDefinition } from "../../define.ts";
import type { Tool } from "../../turn.ts";
import { askedFor } from "../calls/typed-answer.ts";
import type { ModelRequest } from "../model.ts";
import { toolSpecs } from "../models/generate-options.ts";
import { describe } from "../models/tool-size.ts";
import type { History } from "./history.ts";
import { messagesIn, note, openingOf, type Part, partsOf, readerOf, tokensIn, tooOld } from "./history-messages.ts";

/** What is recorded with the answer, so that a replay needs no history. */
export interface Plan {
  /** SHA-256 of the request, with the tools' descriptions and schemas. */
  readonly request: string;
  /** Set if the answer is a summary: the first event that it does not cover. */
  readonly summaryUpTo?: number;
  /** The model had to answer without tools. */
  readonly isLast?: true;
  /** The model has been asked to answer again often enough. */
  readonly mustFit?: true;
}

export interface RoundGiven {
  readonly dispatch: Dispatch;
  readonly definition: AgentDefinition;
  readonly instructions: string;
  readonly tools: Readonly<Record<string, Tool>>;
  readonly history: History;
  readonly contextTokens: number;
}

const SUM_UP =
  "Sum up the conversation above for yourself, because you will no longer see it: what the user wants, what was done and found, " +
  "with all names, numbers and ids that may be needed again, and what is left to do. Write only the summary.";
/** The share of the room that a summary leaves as it is. */
const KEPT_SHARE = 1 / 3;
/** The least room for the history, however long instructions and tools are. */
const ROOM_SHARE_MIN = 1 / 4;
const MISFITS_MAX = 2;

/** Returns the request for a model of the agent's list. */
export async function requestsOf(given: RoundGiven): Promise<(model: string | undefined) => { request: ModelRequest; plan: Plan }> {
  const { dispatch, definition, instructions, tools, history, contextTokens } = given;
  const { output: schema, roundsMax = 1, settings } = definition;
  const system = schema === undefined ? instructions : `${instructions}\n\n${askedFor(schema)}`;
  const specs = toolSpecs(tools);
  const described = await Promise.all(specs.map(describe));
  const fixed = tokensOfSystem(definition, system) + described.reduce((sum, { tokens }) => sum + tokens, 0);
  const room = Math.max(contextTokens - fixed, Math.floor(contextTokens * ROOM_SHARE_MIN));
  const isLast = (dispatch.rounds ?? 0) + 1 >= roundsMax;
  const misfits = history.entries.length - 1 - history.entries.findLastIndex(({ round }) => round?.reply === undefined);
  const isAskedAgain = misfits > 0 && !/[{[]/.test(history.entries.at(-1)?.round?.text ?? "");
  return (model) => {
    const reader = readerOf(dispatch, model, tools, room);
    const opening = openingOf(history, reader);
    const parts = partsOf(history, reader);
    const older = toSumUp(parts, room, opening.tokens);
    // A summary's request is the beginning of the last one, so the provider has cached it.
    // It lacks the user's facts, because the summary stays in a conversation that other people may share.
    const summed = () => [openingOf(history, { ...reader, userFacts: {} }), ...parts.slice(0, older), { messages: [note(SUM_UP)] }];
    const messages = messagesIn(older === 0 ? [opening, ...parts] : summed());
    const toolsOver = specs.length > 0 && (older > 0 || isLast);
    const asked = { system, messages: messages as unknown as Json[], ...settings, ...(toolsOver ? { toolsOver } : {}) };
    const key = hash(
      "sha256",
      JSON.stringify([{ ...asked, messages: messages.map(digestOf) }, described.map(({ digest }) => digest)]),
      "hex",
    );
    const request = { ...asked, key, prompt: dispatch.input, ...(specs.length === 0 ? {} : { tools: specs }) };
    if (older > 0) return { request, plan: { request: key, summaryUpTo: (parts[older] as Part).seq } };
    const plan: Plan = { request: key, ...(isLast ? { isLast } : {}), ...(isLast || misfits >= MISFITS_MAX ? { mustFit: true } : {}) };
    return { request: schema === undefined ? request : { ...request, schema, ...(isAskedAgain ? { isAskedAgain } : {}) }, plan };
  };
}

/** The last instructions of each agent. Most agents have the same ones in every round. */
const counted = new WeakMap<AgentDefinition, { readonly system: string; readonly tokens: number }>();

function tokensOfSystem(definition: AgentDefinition, system: string): number {
  const last = counted.get(definition);
  if (last?.system === system) return last.tokens;
  const tokens = countTokens(system);
  counted.set(definition, { system, tokens });
  return tokens;
}

const digests = new WeakMap<object, string>();

function digestOf(message: object): string {
  const digest = digests.get(message) ?? hash("sha256", JSON.stringify(message), "base64");
  digests.set(message, digest);
  return digest;
}

/** How many of the oldest parts the next summary covers. An agent with a small window needs several summaries for what a larger one has left. */
function toSumUp(parts: readonly Part[], room: number, opening: number): number {
  if (opening + tokensIn(parts) <= room) return 0;
  const readable = parts.length - tooOld(parts.toReversed(), room - opening);
  return Math.min(tooOld(parts, room * KEPT_SHARE), readable);
}
