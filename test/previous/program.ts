/** A program is plain data, so that both versions get the same one, and a failure can print it. */
import type { DefaultsVersion, OnDoubt } from "@triad/protocol";
import type { Job } from "../steps/random-jobs.ts";
import type { Part } from "../steps/random-program.ts";

export type Program = {
  /** Also decides what people do, such as which answers they give. */
  readonly seed: number;
  readonly defaults: DefaultsVersion | "none";
} & Code;

/** `step` and `jobs` come from the generators of test/steps. */
export type Code =
  | { readonly kind: "step"; readonly part: Part }
  | { readonly kind: "jobs"; readonly jobs: readonly (readonly Job[])[] }
  | TeamCode;

export interface TeamCode {
  readonly kind: "team";
  /** The agents that get the messages. Several agents form an ensemble. */
  readonly agents: readonly Agent[];
  readonly messages: number;
  /** Is deployed when a task first waits, fails or loses its worker. */
  readonly edit?: Edit;
}

export type Edit =
  | "nothing"
  | "instructions"
  | "questions"
  | "effect names"
  | "tool names"
  | "added read"
  | "added write"
  | "input transform";

export const INPUTS = ["required", "default", "random default", "transform"] as const;
export type InputKind = (typeof INPUTS)[number];

export interface Agent {
  readonly kind: "step" | "step with instructions" | "instructions" | "chat";
  readonly name: string;
  readonly input?: InputKind;
  readonly attempts?: number;
  /** The code of a step, or what a chat agent does before it calls its model. */
  readonly body: readonly Statement[];
  readonly tools: readonly Tool[];
  /** The model calls this agent after its tools. */
  readonly subagent?: Agent;
  readonly handoff?: Agent;
}

export type Statement =
  | ({ readonly kind: "effect" } & Call)
  | Tool
  | { readonly kind: "generate"; readonly name: string; readonly tools?: readonly Tool[] }
  | { readonly kind: "call"; readonly agent: Agent }
  | Question
  | { readonly kind: "signal"; readonly name: string; readonly hasDeadline?: true }
  | { readonly kind: "catch" | "parallel" | "twice"; readonly body: readonly Statement[] }
  | { readonly kind: "uuid" | "sleep" | "chunk" | "patched" | "attempt" | "fail" };

export interface Question {
  readonly kind: "ask";
  readonly name: string;
  /** The text of a `changing` question differs after each wait. */
  readonly style: "plain" | "id" | "choices" | "deadline" | "changing" | "not awaited";
}

/** An effect or a tool, which sends one request to a service. */
export interface Call {
  readonly name: string;
  readonly options: CallOptions;
  readonly service: Service;
  readonly undo?: Service;
  readonly returns?: "Response" | "Map" | "Date";
}

export interface CallOptions {
  readonly readOnly?: true;
  readonly onDoubt?: OnDoubt;
  readonly id?: string;
  readonly retry?: { readonly attempts?: number };
  readonly retryForMs?: number;
  readonly timeoutMs?: number;
}

export interface Tool extends Call {
  readonly kind: "tool";
  readonly options: CallOptions & {
    readonly needsApproval?: true;
    readonly once?: true;
    readonly onError?: "fail";
    readonly effect?: false;
  };
  /** Runs before the request. A tool with `effect: false` sends no request of its own. */
  readonly body: readonly Statement[];
  readonly fact?: "note" | "user:note";
  /** By default, a model calls the tool once, in a round of its own. */
  readonly called?: "twice" | "with the previous tool";
}

export interface Service {
  readonly ms: number;
  readonly omitsKey?: true;
  /** What happens to the first requests. A number is an HTTP status. */
  readonly fault?: { readonly kind: Fault; readonly times: number };
}

export const FAULTS = [
  ...([400, 429, 429, 500, 503, 503] as const),
  "connection refused",
  "connection reset",
  "database restart",
  "unrecognized error",
  "NonRetryableError",
  "worker crash",
  "worker crash",
  "cancellation",
] as const;
export type Fault = (typeof FAULTS)[number];

/** Lists the given agents or statements, and all that are nested in them. */
export function listNodes(nodes: readonly (Agent | Statement)[]): readonly (Agent | Statement)[] {
  return nodes.flatMap((node) => {
    const children = [
      "body" in node ? node.body : [],
      "tools" in node ? node.tools : [],
      "agent" in node ? node.agent : [],
      "subagent" in node ? node.subagent : [],
      "handoff" in node ? node.handoff : [],
    ];
    return [node, ...listNodes(children.flat())];
  });
}

export const isAgent = (node: Agent | Statement): node is Agent =>
  "body" in node && "tools" in node;
