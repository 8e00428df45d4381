/**
 * A team of agents with instructions, and their simulated model. Each message of the user stands
 * for some jobs. The model is a pure function of its request: it does each job that the history
 * does not mention since its last undo, except as refused. So a job is paid twice if the history
 * ever lacks a call.
 */

import { defineTeam } from "@triad/agent-worker";
import type { ModelAnswer, ToolCall } from "@triad/protocol";
import { z } from "zod";
import {
  defineTool,
  type TeamDefinition,
  type Tool,
} from "../../packages/agent-worker/src/index.ts";
import type { ModelRequest } from "../../packages/agent-worker/src/model.ts";
import type { Outside } from "./outside.ts";
import { oneOf, type Random } from "./random-program.ts";

/**
 * `mail` has no undo, `wire` needs an approval, and the clerk holds something in a task of its own.
 */
const TOOLS = { desk: ["hold", "mail"], bank: ["wire", "hold", "ask_clerk"] } as const;

export interface Job {
  readonly label: string;
  readonly agent: string;
  readonly tool: string;
  /** The model asks for it together with the job before. */
  readonly isParallel: boolean;
  readonly ms: number;
  readonly refusals: number;
  readonly losses: number;
}

export function jobsOf(random: Random, message: number): readonly Job[] {
  return Array.from({ length: oneOf(random, [1, 2, 3, 5]) }, (_, i) => {
    const agent = oneOf(random, ["desk", "bank"] as const);
    const faults = oneOf(random, [{}, {}, {}, { refusals: 1 }, { losses: 1 }, { losses: 3 }]);
    const how = {
      isParallel: random() < 0.5,
      ms: oneOf(random, [0, 0, 2]),
      refusals: 0,
      losses: 0,
      ...faults,
    };
    return {
      label: `job_${message}_${i}_`,
      agent,
      tool: oneOf<string>(random, TOOLS[agent]),
      ...how,
    };
  });
}

/**
 * What the clerk does for a job. It has a name of its own, because the clerk hears what was said
 * before.
 */
export const partOf = (label: string): string => label.replace("job", "part");

/** @param fields further options of the team */
export function teamOf(jobs: readonly (readonly Job[])[], outside: Outside): TeamDefinition {
  const byLabel = new Map(
    jobs
      .flat()
      .flatMap((job) => [job.label, partOf(job.label)].map((label) => [label, job] as const)),
  );
  const mail = defineTool({
    description: "Does a job.",
    inputSchema: z.object({ label: z.string() }),
    async execute({ label }, { key, facts }) {
      await outside.does(label, key, byLabel.get(label) as Job);
      facts[label] = true;
      return { paid: label, key };
    },
  });
  const hold: Tool = {
    ...mail,
    undo: ({ paid, key }: { readonly paid: string; readonly key: string }) =>
      outside.undoes(paid, key),
  };
  const retry = { attempts: 2 };
  return defineTeam({
    name: "test",
    model: "openai:simulated",
    entry: "desk",
    agents: [
      {
        name: "desk",
        instructions: "Do the jobs.",
        retry,
        tools: { hold, mail },
        handoffs: ["bank"],
      },
      {
        name: "bank",
        instructions: "Pay.",
        retry,
        tools: { hold, wire: { ...hold, needsApproval: true } },
        handoffs: ["desk"],
        calls: ["clerk"],
      },
      { name: "clerk", instructions: "Hold it.", retry, tools: { hold } },
    ],
  });
}

interface Part {
  readonly type: string;
  readonly toolCallId?: string;
}
interface Message {
  readonly role: string;
  readonly content: string | readonly Part[];
}

const partsOf = (message: Message | undefined, type: string): readonly Part[] =>
  typeof message?.content === "object" ? message.content.filter((part) => part.type === type) : [];

/** One line for each line of text, and for each call with its result. */
export function linesOf({ messages = [] }: ModelRequest): readonly string[] {
  return (messages as unknown as readonly Message[]).flatMap((message, i, all) => {
    if (typeof message.content === "string") return message.content.split("\n");
    const results = partsOf(all[i + 1], "tool-result");
    return partsOf(message, "tool-call").map((call, k) => JSON.stringify([call, results[k]]));
  });
}

/** Why a provider would refuse the request. */
export function refusalOf({ messages = [] }: ModelRequest): string | undefined {
  const all = messages as unknown as readonly Message[];
  if (all[0]?.role !== "user" || all.at(-1)?.role === "assistant")
    return "the user or a tool must speak first and last";
  for (const [i, message] of [...all, undefined].entries()) {
    const calls = partsOf(all[i - 1], "tool-call");
    const ids = (parts: readonly Part[]): string =>
      parts.map(({ toolCallId }) => toolCallId).join();
    if (ids(calls) !== ids(partsOf(message, "tool-result")))
      return `the calls ${ids(calls)} and their results differ`;
    if (typeof message?.content === "string" && /called \w+\(/.test(message.content))
      return "a call is shown as a text";
  }
  return undefined;
}

export const UNDONE = "was undone";

export const lastWordOn = (label: string, lines: readonly string[]): string | undefined =>
  lines.findLast((line) => line.includes(label));

function isOpen(label: string, lines: readonly string[]): boolean {
  const own = lines.filter((line) => line.includes(label));
  return own
    .slice(own.findLastIndex((line) => line.includes(UNDONE)) + 1)
    .every((line) => line.includes("refused"));
}

export function answerOf(
  agent: string,
  request: ModelRequest,
  jobs: readonly (readonly Job[])[],
): ModelAnswer {
  const lines = linesOf(request);
  const calling = (...calls: readonly Omit<ToolCall, "id">[]): ModelAnswer => ({
    text: calls.length === 0 ? "All is done." : "",
    tokensIn: 1,
    tokensOut: 1,
    ...(calls.length === 0
      ? {}
      : { calls: calls.map((call, i) => ({ id: `call-${lines.length}-${i}`, ...call })) }),
  });
  if (agent === "clerk") {
    const label = partOf(request.prompt);
    return isOpen(label, lines) ? calling({ name: "hold", input: { label } }) : calling();
  }
  const asked = jobs
    .filter((_, message) => lines.some((line) => line.includes(`message ${message}.`)))
    .flat();
  const [first, ...others] = asked.filter(({ label }) => isOpen(label, lines));
  if (first === undefined) return calling();
  const transfer = { name: `transfer_to_${agent === "desk" ? "bank" : "desk"}`, input: {} };
  if (first.agent !== agent) return calling(transfer);
  const end = others.findIndex((job) => !job.isParallel || job.agent !== agent);
  const calls = [first, ...(end === -1 ? others : others.slice(0, end))].map(({ tool, label }) => ({
    name: tool,
    input: tool === "ask_clerk" ? { input: label } : { label },
  }));
  return calling(...calls, ...(others[end]?.isParallel === true ? [transfer] : []));
}
