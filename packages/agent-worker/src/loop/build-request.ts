/**
 * Builds the request that a round sends to its model. It normally asks for the next response. If
 * the history no longer fits into the context, it asks for a summary of the history instead.
 */

import { hash } from "node:crypto";
import {
  escapeNoteTags,
  findLeftOutParts,
  findParts,
  isShared,
  type Json,
  joinTextParts,
  limits,
  type SentRequest,
} from "@triad/protocol";
import { ExpiringMap } from "@triad/protocol/internal";
import type { AgentDefinition } from "../authoring/define.ts";
import { countTokens } from "../core/index.ts";
import { shortenPrompt } from "../core/text/shortened-prompt.ts";
import type { ModelRequest, ToolSpec } from "../model.ts";
import { toToolSpecs } from "../models/generate-options.ts";
import { countMessageTokens } from "../models/output-size.ts";
import { type Described, describeTool } from "../models/tool-size.ts";
import { buildReleasedMemberFields } from "../stored/released-member.ts";
import { isDeferred } from "../tools/tool-search.ts";
import { describeOutputSchema } from "../tools/typed-answer.ts";
import { INVALID_ANSWERS_MAX } from "./decide.ts";
import { type FittedHistory, fitHistory, listCutReports, type Omissions } from "./fit.ts";
import { listFoundTools } from "./found-tools.ts";
import type { History } from "./history.ts";
import { type Changes, runPrepareStep } from "./hooks.ts";
import { findLastUserText } from "./last-user-text.ts";
import { findOwnRounds } from "./own-rounds.ts";
import { layOutUserFacts } from "./remembered.ts";
import { findLastRepeats, isStuck } from "./repeats.ts";
import type { RequestInput } from "./round-context.ts";
import { buildReleasedMessages, createReader } from "./step-messages.ts";

/** What is recorded with the answer, so that a replay needs no history. */
export interface RequestPlan {
  /** SHA-256 of the request, with the tools' descriptions and schemas. */
  readonly request: string;
  /** Set if the answer is a summary: the first event that it does not cover. */
  readonly summaryUpTo?: number;
  /** The summary covers the messages of several users. */
  readonly isShared?: true;
  /** The model had to answer without tools. */
  readonly isLast?: true;
  /** The model had to answer because its rounds have made no progress. */
  readonly isStuck?: true;
  /** The model had to answer because `stopWhen` was met, or the budget is spent. */
  readonly isStopped?: true;
  /** What this request leaves out, because the provider has rejected the whole one. */
  readonly less?: Omissions;
  /** The model's last answer could not be used. */
  readonly isAgain?: true;
  /** The model has been asked to answer again often enough, so an unusable answer now fails. */
  readonly mustFit?: true;
}

export interface BuiltRequest {
  readonly request: ModelRequest;
  readonly plan: RequestPlan;
  /** What is recorded so that people can see the request later. */
  readonly sent: SentRequest;
  /** The index, in the agent's list, of the model that is asked first. */
  readonly first: number;
  /** The models that `prepareStep` has chosen in place of the agent's list. */
  readonly picked: Changes["picked"];
  /** The author's `prepareStep` has supplied the messages. */
  readonly isAuthors: boolean;
  readonly activeTools: Changes["activeTools"];
  /** See FittedHistory. */
  readonly keptFrom: number;
  /** The estimated size of the request. */
  tokens(): number;
  /** The request as feature level 3 built it. Only the recordings of that level need it. */
  released(): ModelRequest;
}

/** The least room for the history, however long instructions and tools are. */
const HISTORY_SHARE_MIN = 1 / 4;
/** Tools within this share of the context are not worth one more call of `prepareStep`. */
const FEW_TOOLS_SHARE = 1 / 20;

export type BuildRequest = (
  model: string | undefined,
  omitted?: Omissions,
) => Promise<BuiltRequest>;

/** The token limits of the conversation's models, as learned from rejected requests. */
export function findLearnedLimits({ entries }: History): ReadonlyMap<string | undefined, number> {
  return new Map(
    [...findLeftOutParts(entries)].flatMap(({ model, part: { tokens } }) =>
      tokens === undefined ? [] : [[model, tokens]],
    ),
  );
}

type Flags = Record<"isLast" | "isStuck" | "isStopped" | "isAgain" | "mustFit", boolean>;

function computeFlags({ dispatch, agent, history }: RequestInput): Flags {
  const { entries } = history;
  const hasNoProgress = isStuck(findLastRepeats(history, dispatch.task), agent.repeatsMax);
  const isStopped =
    dispatch.hasLastCall === true ||
    (agent.stopWhen !== undefined &&
      findOwnRounds(history, dispatch).entries.some(
        ({ messages }) => messages.at(-1)?.hookData?.mustAnswer,
      ));
  const isLast = hasNoProgress || isStopped || (dispatch.rounds ?? 0) + 1 >= (agent.roundsMax ?? 1);
  const lastUsable = entries.findLastIndex(
    ({ messages }) => findParts(messages, "again").length === 0,
  );
  const invalidAnswers = entries.length - 1 - lastUsable;
  return {
    isLast,
    isStuck: hasNoProgress,
    isStopped,
    isAgain: invalidAnswers > 0,
    mustFit: isLast || invalidAnswers >= INVALID_ANSWERS_MAX,
  };
}

interface OfferedTool extends Described {
  readonly spec: ToolSpec;
}

/** What differs between the requests of one round. */
interface Draft {
  readonly messages: readonly object[];
  readonly isSummary: boolean;
  readonly changes: Changes;
  readonly settings: object | undefined;
}

/** Returns a function that builds the request for a model of the agent's list. */
export async function createRequestBuilder(input: RequestInput): Promise<BuildRequest> {
  const { dispatch, agent, history, contextTokens } = input;
  const flags = computeFlags(input);
  const tools = await describeLoadedTools(input);
  const systemTokens = countSystemTokens(agent, buildSystem(input, {}));
  const countToolTokens = (changes: Changes): number =>
    selectActiveTools(tools, changes).reduce((sum, { tokens }) => sum + tokens, 0);
  const getHistoryBudget = (tokens: number, changes: Changes = {}): number =>
    Math.max(
      tokens - systemTokens - countToolTokens(changes),
      Math.floor(tokens * HISTORY_SHARE_MIN),
    );

  const { complete, cached } = layOutUserFacts(dispatch, history);

  let hookResult: Changes | undefined;
  const getChanges = async (messages: readonly object[]): Promise<Changes> => {
    // `prepareStep` is called again only if it returns messages, because the messages differ for
    // each model and each try.
    if (hookResult === undefined || hookResult.messages !== undefined)
      hookResult = await runPrepareStep(input, messages);
    return hookResult;
  };

  /** Tools that `prepareStep` hides need no tokens. So it is called before the history is cut. */
  const fitBesideTools = async (
    model: string,
    tokens: number,
    omitted: Omissions | undefined,
  ): Promise<FittedHistory & Pick<Changes, "activeTools">> => {
    const cutRounds = listCutReports(
      history,
      { agent: dispatch.agent, model },
      getHistoryBudget(tokens),
    );
    const omittedCalls = await input.loadOmittedCalls(history, model, omitted?.events, cutRounds);
    // A smaller request may lack the calls and notes that have the newest user facts, and so may
    // the messages from `prepareStep`.
    const hasAllCalls = omitted === undefined && hookResult?.messages === undefined;
    const reader = { ...dispatch, omittedCalls, ...((hasAllCalls && cached) || complete) };
    const fitWithTools = (changes: Changes, omissions = omitted): FittedHistory =>
      fitHistory(history, reader, model, getHistoryBudget(tokens, changes), omissions);
    const withAllTools = fitWithTools({});
    const fitsUncut =
      withAllTools.selection.summaryUpTo === undefined && withAllTools.selection.cuts === undefined;
    const mayGainRoom =
      agent.prepareStep !== undefined && countToolTokens({}) > tokens * FEW_TOOLS_SHARE;
    if (fitsUncut || !mayGainRoom) return withAllTools;
    const withoutTools = fitWithTools(
      { activeTools: [] },
      { events: [], ...omitted, summary: "none" },
    );
    const { activeTools } = await getChanges(withoutTools.messages);
    return { ...fitWithTools({ activeTools }), activeTools };
  };

  const fitWithoutSummary = (model = ""): readonly object[] =>
    fitHistory(history, { ...dispatch, ...complete }, model, contextTokens, {
      events: [],
      summary: "none",
    }).messages;

  const buildLegacyRequest = (model: string | undefined, changes: Changes): ModelRequest => {
    const reader = createReader(dispatch, model, input.tools, getHistoryBudget(contextTokens));
    const [messages, isSummary] = buildReleasedMessages(history, reader);
    const draft = { messages, isSummary, changes, settings: agent.settings };
    const { request } = assembleRequest({ ...input, serverInstructions: "" }, tools, flags, draft);
    return dispatch.ensemble ? { ...request, ...buildReleasedMemberFields(input) } : request;
  };

  return async function build(model, omitted) {
    const hasHookRun = hookResult !== undefined;
    const modelLimit =
      omitted?.tokens ?? findLearnedLimits(history).get(model ?? "") ?? contextTokens;
    const {
      messages,
      selection,
      known: userFactsNote,
      keptFrom,
      activeTools,
    } = await fitBesideTools(model ?? "", Math.min(contextTokens, modelLimit), omitted);
    const { summaryUpTo } = selection;
    const isSummary = summaryUpTo !== undefined;
    const changes: Changes = isSummary ? { activeTools } : await getChanges(messages);
    // The hook has replaced the messages, so build the request again with all user facts.
    if (cached && changes.messages && !hasHookRun) return build(model, omitted);
    // A summary must use the same model and API key that `prepareStep` chooses for other requests.
    const { picked } = isSummary ? await getChanges(fitWithoutSummary(model)) : changes;
    // A summary ignores `outputTokensMax`, which would cut it off.
    const { outputTokensMax: _, ...unlimited } = agent.settings ?? {};
    const settings = isSummary ? unlimited : agent.settings;
    const { request, texts } = assembleRequest(input, tools, flags, {
      messages,
      isSummary,
      changes,
      settings,
    });
    const planFields = Object.entries(
      isSummary ? { summaryUpTo, isShared: isShared(history.entries) } : flags,
    );
    return {
      request,
      keptFrom,
      activeTools: changes.activeTools,
      first: changes.model ?? 0,
      picked,
      isAuthors: changes.messages !== undefined,
      plan: {
        request: request.key,
        ...Object.fromEntries(planFields.filter(([, value]) => value !== false)),
        ...(omitted && { less: omitted }),
      },
      sent: {
        selection: JSON.stringify(selection),
        texts: listRecordedTexts(texts, userFactsNote),
      },
      tokens: () => systemTokens + countToolTokens(changes) + countMessageTokens(request.messages),
      released: () => buildLegacyRequest(model, changes),
    };
  };
}

/** Leaves out the deferred tools that no search has found. */
function describeLoadedTools({ tools, history }: RequestInput): Promise<OfferedTool[]> {
  const foundTools = new Set(listFoundTools(history, tools));
  const loaded = toToolSpecs(tools).filter(
    ({ name }) => !isDeferred(tools[name]) || foundTools.has(name),
  );
  return Promise.all(loaded.map(async (spec) => ({ spec, ...(await describeTool(spec)) })));
}

function selectActiveTools(tools: readonly OfferedTool[], { activeTools }: Changes): OfferedTool[] {
  return tools.filter(({ spec }) => activeTools?.includes(spec.name) !== false);
}

function buildSystem(
  { agent, instructions, serverInstructions }: RequestInput,
  changes: Changes,
): string {
  const own = changes.instructions ?? instructions;
  // Instructions that code has put together may quote a user.
  const isFixed = own === instructions && typeof agent.instructions !== "function";
  const text = (isFixed ? own : escapeNoteTags(own)) + serverInstructions;
  return agent.output === undefined ? text : `${text}\n\n${describeOutputSchema(agent.output)}`;
}

/** The texts that are recorded so that people can see a request later. */
interface RequestTexts {
  readonly system: string;
  /** The fields `settings` and `tools`, as JSON. */
  readonly setup: string;
  /** The field `messages`, if they don't follow from the transcript. */
  readonly messages: string | undefined;
}

/**
 * Returns the texts in their stored order: the instructions, the settings with the tools, and the
 * note about the user. The messages are a fourth text, because they differ in
 * each round while the tools stay the same.
 */
function listRecordedTexts(
  { system, setup, messages }: RequestTexts,
  userFactsNote: string | undefined,
): readonly string[] {
  if (messages !== undefined) return [system, `{${setup}}`, "", `{${messages}}`];
  const fields = `{${setup}}`;
  return userFactsNote === undefined ? [system, fields] : [system, fields, userFactsNote];
}

function assembleRequest(
  input: RequestInput,
  allTools: readonly OfferedTool[],
  flags: Flags,
  { messages, isSummary, changes, settings }: Draft,
): { readonly request: ModelRequest; readonly texts: RequestTexts } {
  const { agent, dispatch, history } = input;
  const { toolChoice } = changes;
  const tools = selectActiveTools(allTools, changes);
  const choice = isSummary || flags.isLast ? { toolsOver: true } : toolChoice && { toolChoice };
  const options = { ...settings, ...changes.settings, ...(tools.length > 0 && choice) };
  const system = buildSystem(input, changes);
  const body = { system, messages: (changes.messages ?? messages) as Json[], ...options };

  const identity = [
    { ...body, messages: body.messages.map(hashMessage) },
    tools.map(({ digest }) => digest),
    ...(changes.model ? [changes.model] : []),
  ];
  const schema = isSummary ? undefined : agent.output;
  const answeredInProse =
    flags.isAgain && !/[{[]/.test(joinTextParts(history.entries.at(-1)?.messages ?? []));
  const request: ModelRequest = {
    cache: true,
    ...body,
    key: hash("sha256", JSON.stringify(identity), "hex"),
    prompt: dispatch.ensemble ? findLastUserText(body.messages) : dispatch.input,
    ...(tools.length > 0 && { tools: tools.map(({ spec }) => spec) }),
    ...(schema && { schema }),
    ...(schema && answeredInProse && { isAskedAgain: true }),
  };

  const recordedSettings = {
    ...options,
    toolsOver: undefined,
    ...(request.toolsOver === true && { toolChoice: "none" }),
  };
  const setup = [
    `"settings":${JSON.stringify(recordedSettings)}`,
    `"tools":[${tools.map(({ json }) => json).join()}]`,
  ];
  // The messages of a member and those of `prepareStep` don't follow from the transcript.
  const recordedMessages = dispatch.ensemble
    ? shortenPrompt(body.messages, limits.INPUT_SHOWN_BYTES_MAX)
    : changes.messages && JSON.stringify(changes.messages);
  return {
    request,
    texts: {
      system,
      setup: setup.join(),
      messages: recordedMessages && `"messages":${recordedMessages}`,
    },
  };
}

/**
 * Caches the token count of each agent's latest instructions, which rarely change between rounds.
 */
const systemSizes = new ExpiringMap<{ readonly system: string; readonly tokens: number }>(4_096);

function countSystemTokens({ name }: AgentDefinition, system: string): number {
  const last = systemSizes.get(name);
  if (last?.system === system) return last.tokens;
  const tokens = countTokens(system);
  systemSizes.set(name, { system, tokens }, 1);
  return tokens;
}

const digests = new WeakMap<object, string>();

function hashMessage(message: Json): string {
  const digest =
    digests.get(message as object) ?? hash("sha256", JSON.stringify(message), "base64");
  digests.set(message as object, digest);
  return digest;
}
