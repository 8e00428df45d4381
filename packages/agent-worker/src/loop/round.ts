/**
 * One round of an agent with instructions: build a request, call the model, decide, and run tools.
 * A round only returns its messages. An agent commits each round as a step (agent-step.ts). A
 * member of an ensemble keeps them in memory, and commits its answer (member-step.ts).
 *
 * The calls of the model and of the tools are recorded. After a crash or an approval, the round
 * runs again from its beginning, and gets the recorded results.
 *
 * A tool that needs an approval suspends the step inside `runTools`, and its worker is free.
 *
 * `dispatch` is what the coordinator has sent with the step. `generation` makes and records calls.
 *
 * - R1: A round's messages never have a call without its result.
 * - R2: A tool's call is identified by the response that asked for it. After an undo, the model is
 *   asked anew, and its calls are new ones.
 */
import {
  type ConversationMessage,
  getCutShort,
  type Json,
  leftOutWords,
  textOf,
} from "@triad/protocol";
import { TURN } from "../authoring/sdk-agent/sdk-hooks.ts";
import type { HandoffOptions, Turn } from "../authoring/turn.ts";
import { shortenToolNames } from "../effects/tool-names.ts";
import {
  assertHasText,
  createCutShortError,
  createSpentRoundsError,
  describeCutShort,
} from "../models/early-end.ts";
import { addFileReader } from "../models/file-reader.ts";
import { runTools } from "../models/run-tools.ts";
import { bindToolSearch } from "../tools/tool-search.ts";
import {
  copyMessagesForTool,
  createAgentTools,
  createHandoffTools,
  splitHandoffs,
} from "./agent-tools.ts";
import { type BuildRequest, createRequestBuilder, type RequestPlan } from "./build-request.ts";
import { decide } from "./decide.ts";
import { listFoundTools } from "./found-tools.ts";
import { parseStopResult, runStopWhen } from "./hooks.ts";
import { warnOfImportedResults } from "./imported-results.ts";
import { callRoundModel, isStreamed, type ModelCallResult } from "./model-call.ts";
import { findOwnRounds } from "./own-rounds.ts";
import { detectRepeats } from "./repeats.ts";
import { reportRound } from "./report-round.ts";
import type { RoundContext, ToolSet } from "./round-context.ts";
import {
  createAnswerMessages,
  createLeftOutPart,
  createRetryMessages,
  createSummaryMessages,
  createToolMessages,
  createTriadMessage,
  requireAnswer,
} from "./round-messages.ts";
import { joinServerInstructions } from "./server-notes.ts";
import { describeTransfers, type Transfers } from "./transfer-input.ts";
import { describeHandoff } from "./transfers.ts";

export interface RoundResult {
  /** What the round adds to the conversation. */
  readonly messages: readonly ConversationMessage[];
  /**
   * Another round follows a `round` and a `summary`. A `summary` does not count towards
   * `roundsMax`.
   */
  readonly next:
    | { readonly kind: "round" | "summary" }
    | {
        readonly kind: "handoff";
        readonly to: string;
        readonly passed: Pick<HandoffOptions, "input" | "output">;
      }
    | { readonly kind: "finish"; readonly output: unknown };
}

/** @param ownTools the agent's tools, without those for other agents */
export async function runRound(context: RoundContext, ownTools: ToolSet): Promise<RoundResult> {
  const { turn, dispatch, agent, team, generation, memberRound, loadHistory } = context;
  const transfers = await describeTransfers(context);
  // The two callbacks run with the tools, so after `modelCall` and its `record` exist.
  const tools: ToolSet = {
    ...bindToolSearch(shortenToolNames(ownTools), () => record.searchable),
    ...createAgentTools(agent, team, turn, (id) => getEffectId(modelCall, id)),
    ...createHandoffTools(context, transfers),
  };

  // 1. Build the request. This runs only if no response is recorded.
  const prepareRequest = async (): Promise<BuildRequest> => {
    const [instructions, history] = await Promise.all([context.loadInstructions(), loadHistory()]);
    if (dispatch.rounds === undefined) warnOfImportedResults(turn, history, ownTools);
    return createRequestBuilder({
      dispatch,
      agent,
      instructions,
      serverInstructions: joinServerInstructions(context.getServers()),
      tools,
      history,
      loadOmittedCalls: context.loadOmittedCalls,
      situation: { facts: turn.facts, user: turn.user, ...{ [TURN]: turn } },
      contextTokens: generation.contextTokens,
    });
  };

  // 2. Call the model. If the history no longer fits, the request asks it for a summary instead.
  const modelCall = await callRoundModel(
    { turn, dispatch, agent, tools, ownTools, memberRound, prepareRequest, loadHistory },
    generation,
  );
  const { response, record } = modelCall;
  warnOfLosses(turn.log, modelCall);
  if (record.summaryUpTo !== undefined) {
    assertHasText(response, record.model, agent.settings?.outputTokensMax);
    const history = await loadHistory();
    const messages = createSummaryMessages(
      modelCall,
      record.summaryUpTo,
      history,
      dispatch,
      listFoundTools(history, tools),
    );
    return { messages, next: { kind: "summary" } };
  }

  // 3. Decide. The record says what the request allowed, such as whether it was the last one.
  const isFirstRound = (dispatch.rounds ?? 0) === 0;
  const decision = await decide(response, {
    ...record,
    onSilence: isFirstRound ? "fail" : "ask again",
    schema: agent.output,
    schemaName: "`output`",
    roundsMax: agent.roundsMax,
    outputTokensMax: agent.settings?.outputTokensMax,
  });
  switch (decision.kind) {
    case "answer":
      checkAnswer(context, modelCall, isFirstRound);
      return reportRound(context, response, {
        messages: createAnswerMessages(agent, modelCall),
        next: { kind: "finish", output: decision.output },
      });
    case "again":
      return {
        messages: createRetryMessages(agent, modelCall, decision.reply),
        next: { kind: "round" },
      };
    case "tools":
      return reportRound(
        context,
        response,
        await finishWithTools(context, modelCall, tools, transfers),
      );
  }
}

async function finishWithTools(
  { turn, dispatch, agent, team, generation, loadHistory }: RoundContext,
  modelCall: ModelCallResult,
  tools: ToolSet,
  transfers: Transfers,
): Promise<RoundResult> {
  const { response, record } = modelCall;
  const history = await loadHistory();

  // 4. Run the tools. A hand-off is a call too, but nothing runs for it.
  const { handoff, handoffResults, otherCalls } = splitHandoffs(transfers, response.toolCalls);
  const toolResults = await runTools(
    otherCalls,
    {
      tools: addFileReader(tools, record, generation.files),
      getEffectId: (toolCallId) => getEffectId(modelCall, toolCallId),
      getMessages: () => copyMessagesForTool(history, dispatch, record.model),
    },
    generation,
  );
  const messages = createToolMessages(
    agent,
    modelCall,
    [...toolResults, ...handoffResults],
    generation.contextTokens,
  );

  const repeats = detectRepeats(
    messages,
    response.finishReason === "length",
    history,
    dispatch.task,
  );
  if (repeats !== undefined)
    messages.unshift(createTriadMessage(agent.name, repeats, record.model));
  if (repeats?.text !== undefined)
    turn.log.warn(`the model makes no progress, and was told: ${repeats.text}`);

  // 5. The model reads the results in the next round, unless it has handed off or `stopWhen` is
  //    met.
  if (handoff !== undefined) {
    messages.push(createTriadMessage(agent.name, describeHandoff(agent, team, handoff.to)));
    const passed = await handoff.transfer.read(handoff.input);
    return { messages, next: { kind: "handoff", to: handoff.to, passed } };
  }
  const stop =
    agent.stopWhen &&
    (await runStopWhen(agent.stopWhen, findOwnRounds(history, dispatch), messages, toolResults));
  if (stop === undefined) return { messages, next: { kind: "round" } };
  // A condition such as a number of rounds has no tool result that could be the output, so the
  // model must answer in one more round.
  if (stop === "without a call")
    return { messages: requireAnswer(messages), next: { kind: "round" } };

  const output = await parseStopResult(agent, stop.value);
  // Stream the output too. A client that has already streamed some text would not show it
  // otherwise.
  if (isStreamed(agent, generation) && response.text !== "" && !dispatch.hasRoute)
    generation.emit(`\n\n${textOf(output as Json)}`);
  return { messages, next: { kind: "finish", output } };
}

/** Identifies a tool call by its response and its index in it (rule R2 in this file's header). */
function getEffectId({ response, record }: ModelCallResult, toolCallId: string): string {
  return `${record.callsId} ${response.toolCalls.findIndex(({ id }) => id === toolCallId)}`;
}

function warnOfLosses(log: Turn["log"], { response, record }: ModelCallResult): void {
  const cutShort = getCutShort(response);
  if (cutShort !== undefined && record.summaryUpTo === undefined)
    log.warn({ cutShort }, describeCutShort(cutShort));
  const omitted = createLeftOutPart(record);
  if (omitted !== undefined)
    log.warn(`the request to the model was shortened. ${leftOutWords(omitted)}`);
}

/**
 * A user in a chat can see that an answer is incomplete, and ask for the rest. Code can't.
 * @throws TriadError TRIAD_MODEL_FAILED
 */
function checkAnswer(
  { turn, dispatch }: RoundContext,
  { response, record }: ModelCallResult,
  isFirstRound: boolean,
): void {
  const isForCode = dispatch.called === true || dispatch.isStandalone === true;
  const cutShort = getCutShort(response);
  if (isForCode && cutShort !== undefined)
    throw createCutShortError(cutShort, record.model, response.text);

  const reason = explainForcedAnswer(record, isFirstRound);
  if (reason === undefined) return;
  if (isForCode) throw createSpentRoundsError(reason, response.text);
  turn.log.warn(`the model had to answer without further tool calls, because ${reason}`);
}

function explainForcedAnswer(
  { isStuck, isLast, isStopped }: RequestPlan,
  isFirstRound: boolean,
): string | undefined {
  if (isStuck) return "its rounds made no progress";
  if (!isLast || isStopped || isFirstRound) return undefined;
  return "it has used all its rounds; to allow more, raise `roundsMax`";
}
