/**
 * Builds what a round asks its model: the next move, or a summary if the history no longer fits.
 */
import { hash } from "node:crypto";
import {
  isShared,
  type Json,
  leftOutParts,
  partsIn,
  type SentRequest,
  textIn,
} from "@triad/protocol";
import type { AgentDefinition } from "../authoring/define.ts";
import { countTokens } from "../core/index.ts";
import type { ModelRequest } from "../model.ts";
import { toolSpecs } from "../models/generate-options.ts";
import { tokensOf } from "../models/told-output.ts";
import { describe } from "../models/tool-size.ts";
import { askedFor } from "../tools/typed-answer.ts";
import { fitted, type Less } from "./fit.ts";
import type { History } from "./history.ts";
import { type Changes, changesOf } from "./hooks.ts";
import { readerOf, releasedMessages } from "./released-messages.ts";
import { isStuck, lastRepeats } from "./repeats.ts";
import type { RoundGiven } from "./round-ports.ts";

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
  /** That is because its rounds have made no progress. */
  readonly isStuck?: true;
  /** How the request differs from one that was refused. */
  readonly less?: Less;
  /** The model's last answer could not be used. */
  readonly isAgain?: true;
  /** The model has been asked to answer again often enough. */
  readonly mustFit?: true;
}

export interface Prepared {
  readonly request: ModelRequest;
  readonly plan: Plan;
  /** What is recorded to show the request. */
  readonly sent: SentRequest;
  /** The place in the agent's list of the model that is to be asked first. */
  readonly first: number;
  /** The author has written its messages. */
  readonly isAuthors: boolean;
  /** See Fitted. */
  readonly keptFrom: number;
  /** The estimated size of the request. */
  tokens(): number;
  /** The request as feature level 3 made it. Only its recordings need it. */
  released(): ModelRequest;
}

/** The least room for the history, however long instructions and tools are. */
const ROOM_SHARE_MIN = 1 / 4;
const MISFITS_MAX = 2;

export type Prepare = (model: string | undefined, less?: Less) => Promise<Prepared>;

/** The sizes that models of the conversation have been found to take. */
export function learnedLimits({ entries }: History): ReadonlyMap<string | undefined, number> {
  return new Map(
    [...leftOutParts(entries)].flatMap(({ model, part: { tokens } }) =>
      tokens === undefined ? [] : [[model, tokens]],
    ),
  );
}

function flagsOf({
  dispatch,
  definition,
  history,
}: RoundGiven): Record<"isLast" | "isStuck" | "isAgain" | "mustFit", boolean> {
  const stuck = isStuck(lastRepeats(history, dispatch.task), definition.repeatsMax);
  const isLast = stuck || (dispatch.rounds ?? 0) + 1 >= (definition.roundsMax ?? 1);
  const misfits =
    history.entries.length -
    1 -
    history.entries.findLastIndex(({ messages }) => partsIn(messages, "again").length === 0);
  return {
    isLast,
    isStuck: stuck,
    isAgain: misfits > 0,
    mustFit: isLast || misfits >= MISFITS_MAX,
  };
}

/** Returns a function that builds the request for a model of the agent's list. */
export async function prepare(given: RoundGiven): Promise<Prepare> {
  const { dispatch, definition, instructions, ofServers, tools, history, contextTokens } = given;
  const { output: schema } = definition;
  const systemOf = (text: string): string =>
    schema === undefined ? text : `${text}\n\n${askedFor(schema)}`;
  const all = await Promise.all(
    toolSpecs(tools).map(async (spec) => ({ spec, ...(await describe(spec)) })),
  );
  const fixed =
    tokensOfSystem(definition, systemOf(instructions + ofServers)) +
    all.reduce((sum, { tokens }) => sum + tokens, 0);
  const roomIn = (tokens: number): number =>
    Math.max(tokens - fixed, Math.floor(tokens * ROOM_SHARE_MIN));
  const flags = flagsOf(given);
  const isAskedAgain =
    flags.isAgain && !/[{[]/.test(textIn(history.entries.at(-1)?.messages ?? []));

  const build = (
    messages: readonly object[],
    isSummary: boolean,
    changes: Changes,
    settings: object | undefined,
    more = ofServers,
  ) => {
    const active = all.filter(({ spec }) => changes.activeTools?.includes(spec.name) !== false);
    const { toolChoice } = changes;
    const choice =
      isSummary || flags.isLast
        ? { toolsOver: true }
        : toolChoice === undefined
          ? {}
          : { toolChoice };
    const system = systemOf((changes.instructions ?? instructions) + more);
    const options = { ...settings, ...changes.settings, ...(active.length === 0 ? {} : choice) };
    const asked = { system, messages: (changes.messages ?? messages) as Json[], ...options };
    const named = [
      { ...asked, messages: asked.messages.map(digestOf) },
      active.map(({ digest }) => digest),
    ];
    const key = hash(
      "sha256",
      JSON.stringify(changes.model ? [...named, changes.model] : named),
      "hex",
    );
    const typed =
      isSummary || schema === undefined
        ? {}
        : { schema, ...(isAskedAgain ? { isAskedAgain } : {}) };
    const specs = active.length === 0 ? {} : { tools: active.map(({ spec }) => spec) };
    const request: ModelRequest = {
      cache: true,
      ...asked,
      key,
      prompt: dispatch.input,
      ...specs,
      ...typed,
    };
    const shown = JSON.stringify({
      ...options,
      toolsOver: undefined,
      ...(request.toolsOver === true ? { toolChoice: "none" } : {}),
    });
    const own =
      changes.messages === undefined ? "" : `,"messages":${JSON.stringify(changes.messages)}`;
    return {
      request,
      texts: [
        system,
        `{"settings":${shown},"tools":[${active.map(({ json }) => json).join()}]${own}}`,
      ],
    };
  };

  let changes: Changes | undefined;
  return async (model, less) => {
    const tokens = Math.min(
      contextTokens,
      less?.tokens ?? learnedLimits(history).get(model ?? "") ?? contextTokens,
    );
    const { messages, selection, known, keptFrom } = fitted(
      history,
      dispatch,
      model ?? "",
      roomIn(tokens),
      less,
    );
    const { summaryUpTo } = selection;
    // The hook is asked again only if it returns messages, because each model and each try has
    // others.
    if (summaryUpTo === undefined && (changes === undefined || changes.messages !== undefined))
      changes = await changesOf(given, messages);
    const own = (summaryUpTo === undefined ? changes : undefined) ?? {};
    // The limit for answers would cut a summary off.
    const { outputTokensMax: _, ...unlimited } = definition.settings ?? {};
    const { request, texts } = build(
      messages,
      summaryUpTo !== undefined,
      own,
      summaryUpTo === undefined ? definition.settings : unlimited,
    );
    const set = Object.entries(
      summaryUpTo === undefined ? flags : { summaryUpTo, isShared: isShared(history.entries) },
    );
    return {
      request,
      keptFrom,
      first: own.model ?? 0,
      isAuthors: own.messages !== undefined,
      plan: {
        request: request.key,
        ...Object.fromEntries(set.filter(([, value]) => value !== false)),
        ...(less && { less }),
      },
      sent: {
        selection: JSON.stringify(selection),
        texts: known === undefined ? texts : [...texts, known],
      },
      tokens: () => fixed + tokensOf(request.messages),
      released: () =>
        build(
          ...releasedMessages(history, readerOf(dispatch, model, tools, roomIn(contextTokens))),
          own,
          definition.settings,
          "",
        ).request,
    };
  };
}

/** The last instructions of each agent. Most agents have the same ones in every round. */
const counted = new WeakMap<
  AgentDefinition,
  { readonly system: string; readonly tokens: number }
>();

function tokensOfSystem(definition: AgentDefinition, system: string): number {
  const last = counted.get(definition);
  if (last?.system === system) return last.tokens;
  const tokens = countTokens(system);
  counted.set(definition, { system, tokens });
  return tokens;
}

const digests = new WeakMap<object, string>();

function digestOf(message: Json): string {
  const digest =
    digests.get(message as object) ?? hash("sha256", JSON.stringify(message), "base64");
  digests.set(message as object, digest);
  return digest;
}
