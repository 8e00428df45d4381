/** The questions that corrections ask about a program and its traces. */
import type { QuestionList, WaitingView } from "@triad/protocol";
import type { Difference, Runs } from "./compare.ts";
import {
  type Call,
  type Edit,
  isAgent,
  listNodes,
  type Program,
  type Statement,
} from "./program.ts";
import type { Observation, Trace } from "./trace.ts";

type Node = ReturnType<typeof listNodes>[number];
type CallStatement = Extract<Statement, Call>;

export const nodesOf = (program: Program): readonly Node[] =>
  program.kind === "team" ? listNodes(program.agents) : [];

export const isCall = (node: Node): node is CallStatement => "service" in node;

export const findCall = (program: Program, name: string | undefined): CallStatement | undefined =>
  nodesOf(program)
    .filter(isCall)
    .find((call) => call.name === name);

/** Converts the name of a recorded effect to the name that the call has in the program. */
export const toCallName = (effect: string): string => effect.replaceAll(/^tool:|_v2$/g, "");

/** Whether the call of this name stands inside a tool of a chat agent. */
export function isInnerCall(program: Program, name: string | undefined): boolean {
  const nodes = nodesOf(program);
  const ofSubagents = listNodes(nodes.filter((node) => isAgent(node) && node.kind !== "chat"));
  return nodes
    .filter((node) => !ofSubagents.includes(node))
    .flatMap((node) => (node.kind === "tool" ? listNodes(node.body) : []))
    .some((node) => isCall(node) && node.name === name);
}

/** The edit that was deployed before the difference. */
export function findEdit({ index }: Difference, { program, before }: Runs): Edit | undefined {
  const isDeployed = before.slice(0, index).some(({ name }) => name === "deploy");
  return program.kind === "team" && isDeployed ? program.edit : undefined;
}

/** The requests to services before the difference, oldest first. */
export const listRequests = ({ index }: Difference, { before }: Runs): Trace =>
  before.slice(0, index).filter(({ kind }) => kind === "request");

export const faultOf = (request: Observation | undefined): unknown => Object(request?.value).fault;

export const listQuestions = (trace: Trace): readonly WaitingView[] =>
  trace
    .flatMap(({ kind, value }) =>
      kind === "inbox" ? (Object(value) as QuestionList).questions : [],
    )
    .map(({ waiting }) => waiting);

/** Whether a code change has stopped a task when the program next waits or ends. */
export function stopsNext(trace: Trace, { index }: Difference): boolean {
  const inbox = trace.slice(index).find(({ kind }) => kind === "inbox");
  return inbox !== undefined && listQuestions([inbox]).some(({ stop }) => stop !== undefined);
}

export const contains = (value: unknown, text: string): boolean =>
  JSON.stringify(value ?? null).includes(text);
