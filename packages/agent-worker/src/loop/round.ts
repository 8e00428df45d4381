/**
 * One step of an agent without code of its own: one call of its model, and the tools that the model asks for. So time limits, attempts and the limit of
 * effects apply to one round.
 *
 * - R1: Calls and results are committed in one event. So the history never has a call without its result.
 * - R2: A tool's call is known by the answer that asked for it. After an undo, the model is asked anew, and its calls are new ones.
 */
import { type ConversationMessage, type MessagePart, messagesOfRound, roundText, TRANSFER } from "@triad/protocol";
import { finishResult, handoffResult, withExtras } from "../authoring/results/step-result.ts";
import type { StepResult, Tool } from "../authoring/turn.ts";
import { wholeCharacters, withoutThoughts } from "../core/index.ts";
import type { ToolCall, ToolRound } from "../model.ts";
import { cutShortNote } from "../models/early-end.ts";
import { toldRounds } from "../models/tool-results.ts";
import { roundOf, type ToolEnd, useTool } from "../models/use-tool.ts";
import { askTools, ownTools, transferTools } from "./agent-tools.ts";
import { type Answer, ask } from "./ask.ts";
import { decide } from "./decide.ts";
import { prepare } from "./prepare.ts";
import type { RoundPorts } from "./round-ports.ts";

/** The share of the context that the results of one round may fill. */
const RESULTS_SHARE = 1 / 3;
const REQUEST_LENGTH_MAX = 4_000;

export async function round(ports: RoundPorts): Promise<StepResult> {
  const { turn, dispatch, definition, team, generation } = ports;
  const idOf = (toolCallId: string): string => `${answer.callsId} ${answer.calls?.findIndex(({ id }) => id === toolCallId)}`; // R2
  const tools = {
    ...(await ownTools(ports)),
    ...askTools(definition.calls ?? [], team, turn, idOf),
    ...transferTools(definition.handoffs ?? [], team),
  };

  const request = async (): ReturnType<typeof prepare> => {
    const [instructions, history] = await Promise.all([ports.instructions(), ports.history()]);
    return prepare({ dispatch, definition, instructions, tools, history, contextTokens: generation.contextTokens });
  };
  const answer = await ask(request, tools, ports);
  const { cutShort } = answer;
  if (cutShort !== undefined && answer.summaryUpTo === undefined) turn.log.warn({ cutShort }, cutShortNote(cutShort));
  const next = await decide(answer, definition, dispatch.rounds ?? 0);

  switch (next.kind) {
    case "summary":
      return goOn(ports, [summaryOf(answer, next.from, ports)], "summary");
    case "tools":
      return useTools(answer, next.calls, tools, idOf, ports);
    case "resume":
      return goOn(ports, messagesOf(answer, ports));
    case "again":
      return goOn(ports, messagesOf(answer.isForged === true ? { ...answer, text: "", parts: [] } : answer, ports, { reply: next.reply }));
    case "answer":
      return finish(answer, next.output, ports);
  }
}

/** @param more the calls that were made, with their results, or what the model is told about its answer */
function messagesOf(
  { model, text, parts, sources = [] }: Answer,
  { dispatch }: RoundPorts,
  more: Partial<ToolRound> = {},
): readonly ConversationMessage[] {
  const made = new Set(more.calls?.map(({ id }) => id));
  const kept = (part: MessagePart): readonly MessagePart[] => {
    if (part.type === "text") return [{ ...part, text: withoutThoughts(part.text) }];
    return part.type !== "tool-call" || part.providerExecuted === true || made.has(part.toolCallId) ? [part] : []; // R1
  };
  return messagesOfRound(dispatch.agent, { ...more, model, text, ...(parts === undefined ? {} : { parts }) }).flatMap((message) => {
    if (message.role !== "assistant") return [message];
    const said = [...message.parts.flatMap(kept), ...(sources as unknown as readonly MessagePart[])];
    return said.length === 0 ? [] : [{ ...message, parts: said }];
  });
}

const stored = ({ dispatch }: RoundPorts, messages: readonly ConversationMessage[]): string => roundText(messages, dispatch.level ?? 0);

function goOn(ports: RoundPorts, messages: readonly ConversationMessage[], goesOn: "round" | "summary" = "round"): StepResult {
  return withExtras(handoffResult({ to: ports.dispatch.agent }), { round: stored(ports, messages), goesOn });
}

function summaryOf({ text: said, isShared }: Answer, from: number, { dispatch }: RoundPorts): ConversationMessage {
  const request = JSON.stringify(wholeCharacters(dispatch.input.slice(0, REQUEST_LENGTH_MAX)));
  const text = `A summary of the earlier conversation: ${said}\n\nWhen it was written, the work was on this message: ${request}`;
  return { role: "triad", by: dispatch.agent, parts: [{ type: "summary", text, from, ...(isShared && { isShared }) }] };
}

function finish(answer: Answer, output: unknown, ports: RoundPorts): StepResult {
  if (answer.isLast === true && (ports.dispatch.rounds ?? 0) > 0)
    ports.turn.log.warn("the model used all its rounds and had to answer without further tool calls; to allow more, raise `roundsMax`");
  const result = finishResult({ output });
  // The step's own event is the whole message, if the answer is only a text of the agent's only model.
  const messages = (answer.parts ?? answer.sources ?? ports.definition.fallbacks) === undefined ? [] : messagesOf(answer, ports);
  return messages.length === 0 ? result : withExtras(result, { round: stored(ports, messages) });
}

async function useTools(
  answer: Answer,
  calls: readonly ToolCall[],
  tools: Readonly<Record<string, Tool>>,
  idOf: (toolCallId: string) => string,
  ports: RoundPorts,
): Promise<StepResult> {
  const { dispatch, definition, generation } = ports;
  // A team's own tool may be named `transfer_to_human_agents`.
  const targetOf = ({ name }: ToolCall): string | undefined => definition.handoffs?.find((to) => name === TRANSFER + to);
  const transfer = calls.find((call) => targetOf(call) !== undefined);
  const use = (call: ToolCall): ToolEnd | Promise<ToolEnd> => {
    const { name, input, id } = call;
    if (targetOf(call) === undefined) return useTool(call, tools, { id: idOf(id) }, generation);
    const told = call === transfer ? { assistant: targetOf(call) ?? "" } : { error: "only the first transfer counts" };
    return { call: { name, input, result: told }, told, output: null };
  };
  const whole = { text: answer.text, calls, ...roundOf(await Promise.all(calls.map(use))) };
  const [shown = whole] = toldRounds([whole], Math.floor(generation.contextTokens * RESULTS_SHARE));
  const messages = messagesOf(answer, ports, shown);
  const to = transfer && targetOf(transfer);
  if (to === undefined) return goOn(ports, messages);
  const handoff: ConversationMessage = { role: "triad", by: dispatch.agent, parts: [{ type: "handoff", to }] };
  return withExtras(handoffResult({ to }), { round: stored(ports, [...messages, handoff]) });
}
