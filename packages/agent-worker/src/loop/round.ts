/**
 * One step of an agent without code of its own: one call of its model, and the tools that the model
 * asks for. So time limits, attempts and the limit of effects apply to one round.
 *
 * - R1: Calls and results are committed in one event. So the history never has a call without its
 *   result.
 * - R2: A tool's call is known by the answer that asked for it. After an undo, the model is asked
 *   anew, and its calls are new ones.
 */
import {
  type ConversationMessage,
  hasPrivateCalls,
  type Json,
  leftOutWords,
  type MessagePart,
  messagesOfRound,
  roundText,
  TRANSFER,
  TriadError,
  textOf,
  withMemoryOf,
} from "@triad/protocol";
import { refusedMessage } from "../authoring/guardrails.ts";
import { finishResult, handoffResult, withExtras } from "../authoring/results/step-result.ts";
import { isOfPage } from "../authoring/tool-fields.ts";
import type { StepResult, Tool } from "../authoring/turn.ts";
import { withoutThoughts } from "../core/index.ts";
import type { ToolCall, ToolRound } from "../model.ts";
import { cutShortNote } from "../models/early-end.ts";
import { withReader } from "../models/file-reader.ts";
import { toldRound } from "../models/tool-results.ts";
import { roundOf, type ToolEnd, useAll, useTool } from "../models/use-tool.ts";
import { readAnswer } from "../tools/typed-answer.ts";
import { askTools, ownTools, transferTools } from "./agent-tools.ts";
import { type Answer, ask, streams } from "./ask.ts";
import { decide } from "./decide.ts";
import { stoppingCall } from "./hooks.ts";
import { ownVerdict, requestOf } from "./own-check.ts";
import { ownRounds } from "./own-rounds.ts";
import { learnedLimits, prepare } from "./prepare.ts";
import { repeatsOf } from "./repeats.ts";
import type { RoundPorts } from "./round-ports.ts";
import { instructionsOf, lossOf } from "./server-notes.ts";

/** The share of the context that the results of one round may fill. */
const RESULTS_SHARE = 1 / 3;

export async function round(ports: RoundPorts): Promise<StepResult> {
  const { turn, dispatch, definition, team, generation } = ports;
  const verdict = await ownVerdict(ports);
  if (typeof verdict === "string") return refusedMessage(verdict);
  if (verdict !== undefined)
    return goOn(ports, [triadSays(ports, { type: "checked", text: verdict.text })], "summary");
  const idOf = (toolCallId: string): string =>
    `${answer.callsId} ${answer.calls?.findIndex(({ id }) => id === toolCallId)}`; // R2
  const own = Object.entries(await ownTools(ports));
  const loss = lossOf(ports.servers());
  if (loss !== undefined)
    return goOn(ports, [triadSays(ports, { type: "note", text: loss })], "summary");
  const tools = {
    ...Object.fromEntries(own.filter(([, tool]) => dispatch.hasPage === true || !isOfPage(tool))),
    ...askTools(definition.calls ?? [], team, turn, idOf),
    ...transferTools(definition, team),
  };

  const request = async (): ReturnType<typeof prepare> => {
    const [instructions, history] = await Promise.all([ports.instructions(), ports.history()]);
    const ofServers = instructionsOf(ports.servers());
    const situation = { facts: turn.facts, user: turn.user };
    return prepare({
      dispatch,
      definition,
      instructions,
      ofServers,
      tools,
      history,
      situation,
      contextTokens: generation.contextTokens,
    });
  };
  const answer = await ask(request, tools, ports);
  const { cutShort } = answer;
  if (cutShort !== undefined && answer.summaryUpTo === undefined)
    turn.log.warn({ cutShort }, cutShortNote(cutShort));
  for (const part of leftOutIn(answer))
    turn.log.warn(`the model was asked with less. ${leftOutWords(part)}`);
  const next = await decide(answer, definition, dispatch.rounds ?? 0);

  switch (next.kind) {
    case "summary":
      return goOn(ports, await summaryOf(answer, next.from, ports), "summary");
    case "tools":
      return useTools(answer, next.calls, withReader(tools, answer, generation.files), idOf, ports);
    case "resume":
      return goOn(ports, messagesOf(answer, ports));
    case "again":
      return goOn(
        ports,
        messagesOf(answer.isForged === true ? { ...answer, text: "", parts: [] } : answer, ports, {
          reply: next.reply,
        }),
      );
    case "answer":
      return finish(answer, next.output, ports);
  }
}

/**
 * @param more the calls that were made, with their results, or what the model is told about its
 *   answer
 */
function messagesOf(
  answer: Answer,
  ports: RoundPorts,
  more: Partial<ToolRound> = {},
): readonly ConversationMessage[] {
  const { model, text, parts, sources = [] } = answer;
  const made = new Set(more.calls?.map(({ id }) => id));
  const kept = (part: MessagePart): readonly MessagePart[] => {
    if (part.type === "text") return [{ ...part, text: withoutThoughts(part.text) }];
    return part.type !== "tool-call" || part.providerExecuted === true || made.has(part.toolCallId)
      ? [part]
      : []; // R1
  };
  const messages = messagesOfRound(ports.dispatch.agent, {
    ...more,
    model,
    text,
    ...(parts === undefined ? {} : { parts }),
  }).flatMap((message) => {
    if (message.role !== "assistant") return [message];
    const said = [
      ...message.parts.flatMap(kept),
      ...(sources as unknown as readonly MessagePart[]),
    ];
    return said.length === 0 ? [] : [{ ...message, parts: said }];
  });
  return [...leftOutIn(answer).map((part) => triadSays(ports, part, model)), ...messages];
}

function leftOutIn({
  less: { events = [], tokens } = { events: [] },
  why = "",
}: Answer): readonly Extract<MessagePart, { type: "left-out" }>[] {
  return events.length === 0 && tokens === undefined
    ? []
    : [{ type: "left-out", events, ...(tokens === undefined ? {} : { tokens }), why }];
}

function triadSays(
  { dispatch }: RoundPorts,
  part: MessagePart,
  model?: string,
): ConversationMessage {
  return {
    role: "triad",
    by: dispatch.agent,
    ...(model === undefined ? {} : { model }),
    parts: [part],
  };
}

function stored(
  { dispatch: { user, userFacts }, generation }: RoundPorts,
  messages: readonly ConversationMessage[],
): string {
  const hasMemory = user !== undefined && userFacts !== undefined;
  return roundText(
    hasMemory ? withMemoryOf(user, messages, generation.toolFacts.privateCalls) : messages,
  );
}

function goOn(
  ports: RoundPorts,
  messages: readonly ConversationMessage[],
  goesOn: "round" | "summary" = "round",
): StepResult {
  return withExtras(handoffResult({ to: ports.dispatch.agent }), {
    round: stored(ports, messages),
    goesOn,
  });
}

/**
 * The limits that were learned would go with the events that the summary covers, so it has them
 * again.
 */
async function summaryOf(
  answer: Answer,
  from: number,
  ports: RoundPorts,
): Promise<readonly ConversationMessage[]> {
  const { dispatch } = ports;
  const history = await ports.history();
  const { user } = dispatch;
  const isPrivate =
    user !== undefined && answer.isShared !== true && hasPrivateCalls(history.entries);
  const { covered, entries } = ownRounds(history, dispatch);
  const summary: MessagePart = {
    type: "summary",
    text: `A summary of the earlier conversation: ${answer.text}`,
    from,
    request: requestOf(history, dispatch),
    rounds: covered + entries.filter(({ seq }) => seq < from).length,
    ...(dispatch.files === undefined ? {} : { files: dispatch.files }),
    ...(answer.isShared && { isShared: true }),
  };
  return [
    ...[...learnedLimits(history)].map(([model, tokens]) =>
      triadSays(ports, { type: "left-out", events: [], tokens }, model),
    ),
    ...leftOutIn(answer).map((part) => triadSays(ports, part, answer.model)),
    { ...triadSays(ports, summary), ...(isPrivate && { memoryOf: user }) },
  ];
}

function finish(answer: Answer, output: unknown, ports: RoundPorts): StepResult {
  if (answer.isStuck === true)
    ports.turn.log.warn(
      "the model's rounds made no progress, so it had to answer without further tool calls",
    );
  else if (answer.isLast === true && (ports.dispatch.rounds ?? 0) > 0)
    ports.turn.log.warn(
      "the model used all its rounds and had to answer without further tool calls; to allow more, raise `roundsMax`",
    );
  const result = finishResult({ output });
  // The step's own event is the whole message, if the answer is only a text of the agent's only
  // model.
  const messages =
    (answer.parts ?? answer.sources ?? answer.less ?? ports.definition.fallbacks) === undefined
      ? []
      : messagesOf(answer, ports);
  return messages.length === 0 ? result : withExtras(result, { round: stored(ports, messages) });
}

async function useTools(
  answer: Answer,
  calls: readonly ToolCall[],
  tools: Readonly<Record<string, Tool>>,
  idOf: (toolCallId: string) => string,
  ports: RoundPorts,
): Promise<StepResult> {
  const { turn, dispatch, definition, generation } = ports;
  // A team's own tool may be named `transfer_to_human_agents`.
  const targetOf = ({ name, problem, isVoid }: ToolCall): string | undefined =>
    definition.handoffs?.find(
      (to) => name === TRANSFER + to && isVoid !== true && (problem === undefined || !hasInput(to)),
    );
  const hasInput = (to: string): boolean => Object.hasOwn(definition.handoffInputs ?? {}, to);
  const transfer = calls.find((call) => targetOf(call) !== undefined);
  const use = (call: ToolCall): ToolEnd | Promise<ToolEnd> => {
    const { name, input, id } = call;
    if (targetOf(call) === undefined) return useTool(call, tools, { id: idOf(id) }, generation);
    const told =
      call === transfer
        ? { assistant: targetOf(call) ?? "" }
        : { error: "only the first transfer counts" };
    return { call: { name, input, result: told }, told, output: null };
  };
  const ends = await useAll(calls, tools, use);
  const shown = toldRound(
    { text: answer.text, calls, ...roundOf(ends) },
    Math.floor(generation.contextTokens * RESULTS_SHARE),
  );
  const made = messagesOf(answer, ports, shown);
  const repeats = repeatsOf(
    made,
    answer.cutShort === "length",
    await ports.history(),
    dispatch.task,
  );
  if (repeats?.text !== undefined)
    turn.log.warn(`the model makes no progress, and was told: ${repeats.text}`);
  const messages =
    repeats === undefined ? made : [triadSays(ports, repeats, answer.model), ...made];
  const to = transfer && targetOf(transfer);
  if (transfer !== undefined && to !== undefined) {
    // A hand-written step gets the input as the text that was handed on.
    const result = handoffResult({ to, ...(hasInput(to) ? { output: transfer.input } : {}) });
    return withExtras(result, {
      round: stored(ports, [...messages, triadSays(ports, { type: "handoff", to })]),
    });
  }
  const stopping = await stoppingCall(made, ports);
  if (stopping === undefined) return goOn(ports, messages);
  const output = await outputOf(
    stopping === -1 ? answer.text : (ends[stopping]?.told ?? null),
    ports,
  );
  if (stopping !== -1 && streams(ports) && answer.text !== "")
    generation.emit(`\n\n${textOf(output as Json)}`);
  return withExtras(finishResult({ output }), { round: stored(ports, messages) });
}

/** @throws TriadError TRIAD_STEP_INVALID */
async function outputOf(
  result: Json,
  { definition: { name, output } }: RoundPorts,
): Promise<unknown> {
  const read =
    output === undefined ? { value: result } : await readAnswer(JSON.stringify(result), output);
  if ("value" in read) return read.value;
  throw new TriadError(
    "TRIAD_STEP_INVALID",
    `agent "${name}" stops at a tool whose result does not fit \`output\`: ${read.problem}`,
  );
}
