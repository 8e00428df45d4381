/** Builds what a round asks its model: the next move, or a summary if the history no longer fits. */
import { hash } from "node:crypto";
import { type Dispatch, isShared, type Json, partsIn, type SentRequest, textIn } from "@triad/protocol";
import type { AgentDefinition } from "../authoring/define.ts";
import type { Tool } from "../authoring/turn.ts";
import { countTokens } from "../core/index.ts";
import type { ModelRequest } from "../model.ts";
import { toolSpecs } from "../models/generate-options.ts";
import { describe } from "../models/tool-size.ts";
import { askedFor } from "../tools/typed-answer.ts";
import { fitted } from "./fit.ts";
import type { History } from "./history.ts";
import { readerOf, releasedMessages } from "./released-messages.ts";

/** What is recorded with the answer, so that a replay needs no history. */
export interface Plan {
  /** SHA-256 of the request, with the tools' descriptions and schemas. */
  readonly request: string;
  /** Set if the answer is a summary: the first event that it does not cover. */
  readonly summaryUpTo?: number;
  /** The summary covers the messages of several users. */
  readonly isShared?: true;
  /** The model had to answer without tools. */
  readonly isLast?: true;
  /** The model's last answer could not be used. */
  readonly isAgain?: true;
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

export interface Prepared {
  readonly request: ModelRequest;
  readonly plan: Plan;
  /** What is recorded to show the request. */
  readonly sent: SentRequest;
  /** The request as feature level 3 made it. Only its recordings need it. */
  released(): ModelRequest;
}

/** The least room for the history, however long instructions and tools are. */
const ROOM_SHARE_MIN = 1 / 4;
const MISFITS_MAX = 2;

/** Returns the request for a model of the agent's list. */
export async function prepare(given: RoundGiven): Promise<(model: string | undefined) => Prepared> {
  const { dispatch, definition, instructions, tools, history, contextTokens } = given;
  const { output: schema, roundsMax = 1, settings } = definition;
  const system = schema === undefined ? instructions : `${instructions}\n\n${askedFor(schema)}`;
  const specs = toolSpecs(tools);
  const described = await Promise.all(specs.map(describe));
  const fixed = tokensOfSystem(definition, system) + described.reduce((sum, { tokens }) => sum + tokens, 0);
  const room = Math.max(contextTokens - fixed, Math.floor(contextTokens * ROOM_SHARE_MIN));
  const isLast = (dispatch.rounds ?? 0) + 1 >= roundsMax;
  const misfits = history.entries.length - 1 - history.entries.findLastIndex(({ messages }) => partsIn(messages, "again").length === 0);
  const isAskedAgain = misfits > 0 && !/[{[]/.test(textIn(history.entries.at(-1)?.messages ?? []));

  const requestOf = (messages: readonly object[], isSummary: boolean): ModelRequest => {
    const toolsOver = specs.length > 0 && (isSummary || isLast);
    const asked = { system, messages: messages as Json[], ...settings, ...(toolsOver ? { toolsOver } : {}) };
    const key = hash(
      "sha256",
      JSON.stringify([{ ...asked, messages: messages.map(digestOf) }, described.map(({ digest }) => digest)]),
      "hex",
    );
    const typed = isSummary || schema === undefined ? {} : { schema, ...(isAskedAgain ? { isAskedAgain } : {}) };
    return { cache: true, ...asked, key, prompt: dispatch.input, ...(specs.length === 0 ? {} : { tools: specs }), ...typed };
  };

  return (model) => {
    const { messages, selection, known } = fitted(history, dispatch, model ?? "", room);
    const { summaryUpTo } = selection;
    const request = requestOf(messages, summaryUpTo !== undefined);
    const flags =
      summaryUpTo === undefined
        ? { isLast, isAgain: misfits > 0, mustFit: isLast || misfits >= MISFITS_MAX }
        : { summaryUpTo, isShared: isShared(history.entries) };
    const shownSettings = JSON.stringify({ ...settings, ...(request.toolsOver === true ? { toolChoice: "none" } : {}) });
    return {
      request,
      plan: { request: request.key, ...Object.fromEntries(Object.entries(flags).filter(([, value]) => value !== false)) },
      sent: {
        selection: JSON.stringify(selection),
        texts: [
          system,
          `{"settings":${shownSettings},"tools":[${described.map(({ json }) => json).join()}]}`,
          ...(known === undefined ? [] : [known]),
        ],
      },
      released: () => requestOf(...releasedMessages(history, readerOf(dispatch, model, tools, room))),
    };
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
