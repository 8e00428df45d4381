/**
 * The dashboard's routes. Parses and builds the part of the URL after `#`, which names a view and
 * its parameters. A view's settings are stored only there.
 */
import { spaceOf } from "@triad/protocol/words";

import { type Order, parseOrder } from "./tasks/ranking.ts";

export type Route =
  | { readonly view: "overview" }
  | { readonly view: "cluster" }
  | {
      readonly view: "tasks";
      readonly status: readonly string[];
      readonly agent: string;
      readonly q: string;
      readonly since: string;
      readonly refused?: true;
      readonly low?: string;
      readonly failedCall?: string;
      readonly subagents?: true;
      readonly order?: Order | undefined;
    }
  | {
      readonly view: "conversation";
      readonly id: string;
      readonly task: string;
      readonly step: number;
      readonly call?: string;
      readonly run?: string;
    }
  | { readonly view: "user"; readonly user: string; readonly space: string }
  | { readonly view: "actors"; readonly name: string }
  | ({ readonly view: "actor" } & Required<ActorAddress>)
  | { readonly view: "agents" }
  | { readonly view: "agent"; readonly name: string }
  /** With `task` and `step`: a new conversation that begins like that step. */
  | {
      readonly view: "try";
      readonly conversation: string;
      readonly task: string;
      readonly step: number;
    }
  | {
      readonly view: "compare";
      readonly task: string;
      readonly step: number;
      readonly tried: string;
    }
  | { readonly view: "inbox"; readonly agent: string }
  | ({ readonly view: "usage" } & UsageChoice)
  | { readonly view: "schedules" }
  | { readonly view: "history" }
  | { readonly view: "log"; readonly id: string }
  | { readonly view: "experiments" }
  | { readonly view: "unknown"; readonly path: string };

export interface ActorAddress {
  readonly name: string;
  readonly key: string;
  readonly space?: string;
}

/** An empty text stands for the default. */
export interface UsageChoice {
  readonly days: string;
  readonly agent: string;
  readonly model: string;
}

/** Decodes a segment of a path. An invalid encoding leaves it unchanged. */
function decodeSegment(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

export function parseRoute(hash: string): Route {
  const [path = "", query = ""] = hash.replace(/^#/, "").split("?", 2);
  const [first = "", second = ""] = path.split("/").filter((word) => word !== "");
  const params = new URLSearchParams(query);
  const getParam = (name: string): string => params.get(name) ?? "";
  const step = Number.parseInt(getParam("step"), 10) || 0;
  switch (first) {
    case "":
      return { view: "overview" };
    case "tasks":
      return {
        view: "tasks",
        status: getParam("status").split(",").filter(Boolean),
        agent: getParam("agent"),
        q: getParam("q"),
        since: getParam("since"),
        order: parseOrder(getParam("order")),
        ...(getParam("refused") === "true" ? { refused: true } : {}),
        ...(getParam("failedCall") === "" ? {} : { failedCall: getParam("failedCall") }),
        ...(getParam("subagents") === "true" ? { subagents: true } : {}),
        ...(getParam("low") === "" ? {} : { low: getParam("low") }),
      };
    case "conversations":
      if (second === "") break;
      return {
        view: "conversation",
        id: decodeSegment(second),
        task: getParam("task"),
        step,
        ...(getParam("call") === "" ? {} : { call: getParam("call") }),
        ...(getParam("run") === "" ? {} : { run: getParam("run") }),
      };
    case "user":
      if (getParam("name") === "") break;
      return { view: "user", user: getParam("name"), space: getParam("space") };
    case "actors": {
      const [name, key] = [getParam("name"), getParam("key")];
      if (key === "") return { view: "actors", name };
      return { view: "actor", name, key, space: getParam("space") };
    }
    case "agents":
      return second === "" ? { view: "agents" } : { view: "agent", name: decodeSegment(second) };
    case "try":
      return { view: "try", conversation: getParam("conversation"), task: getParam("task"), step };
    case "compare":
      if (getParam("task") === "") break;
      return { view: "compare", task: getParam("task"), step, tried: getParam("tried") };
    case "inbox":
      return { view: "inbox", agent: getParam("agent") };
    case "usage":
      return {
        view: "usage",
        days: getParam("days"),
        agent: getParam("agent"),
        model: getParam("model"),
      };
    case "cluster":
      return { view: "cluster" };
    case "schedules":
      return { view: "schedules" };
    case "history":
      return { view: "history" };
    case "logs":
      if (second === "") break;
      return { view: "log", id: decodeSegment(second) };
    case "experiments":
      return { view: "experiments" };
    default:
  }
  return { view: "unknown", path };
}

/** Leaves out what is empty or 0. */
export function withQuery(path: string, values: Readonly<Record<string, string | number>>): string {
  const query = new URLSearchParams(
    Object.entries(values).flatMap(([name, value]) =>
      value === "" || value === 0 ? [] : [[name, String(value)]],
    ),
  );
  return query.size === 0 ? path : `${path}?${query}`;
}

/** `Filter` in task-rows.ts explains these fields. */
interface TaskFilter {
  readonly status?: readonly string[];
  readonly agent?: string;
  readonly q?: string;
  readonly since?: string;
  readonly refused?: boolean | undefined;
  readonly low?: string | undefined;
  readonly failedCall?: string | undefined;
  readonly subagents?: boolean | undefined;
  readonly order?: Order | undefined;
}

export const hrefs = {
  overview: "#/",
  cluster: "#/cluster",
  tasks: ({
    status = [],
    agent = "",
    q = "",
    since = "",
    refused,
    low = "",
    failedCall = "",
    subagents,
    order,
  }: TaskFilter = {}): string =>
    withQuery("#/tasks", {
      status: status.join(","),
      agent,
      q,
      since,
      refused: refused === true ? "true" : "",
      low,
      failedCall,
      order: order ?? "",
      subagents: subagents === true ? "true" : "",
    }),
  conversation: (
    id: string,
    task = "",
    step = 0,
    { call = "", run = "" }: Partial<Record<"call" | "run", string | undefined>> = {},
  ): string => withQuery(`#/conversations/${encodeURIComponent(id)}`, { task, step, call, run }),
  /** The view of the user for whom a task is done. */
  user: (name: string, task: string): string => withQuery("#/user", { name, space: spaceOf(task) }),
  actors: (name = ""): string => withQuery("#/actors", { name }),
  actor: ({ name, key, space = "" }: ActorAddress): string =>
    withQuery("#/actors", { name, key, space }),
  agents: "#/agents",
  agent: (name: string): string => `#/agents/${encodeURIComponent(name)}`,
  try: (conversation = "", task = "", step = 0): string =>
    withQuery("#/try", { conversation, task, step }),
  /** @param tried the task that has tried the step again */
  compare: (task: string, step: number, tried = ""): string =>
    withQuery("#/compare", { task, step, tried }),
  inbox: (agent = ""): string => withQuery("#/inbox", { agent }),
  usage: ({ days = "", agent = "", model = "" }: Partial<UsageChoice> = {}): string =>
    withQuery("#/usage", { days, agent, model }),
  schedules: "#/schedules",
  history: "#/history",
  log: (id: string): string => `#/logs/${encodeURIComponent(id)}`,
  experiments: "#/experiments",
} as const;
