/**
 * Builds and parses all NATS subjects. Names are checked, so that none can add a level or a
 * wildcard.
 */
import { TriadError } from "../errors.ts";
import { isId, isToken, nameIn } from "../tasks/ids.ts";

/** The only subject without a cluster's name. Used to find clusters. */
export const DISCOVER_SUBJECT = "triad.discover";

function token(text: string): string {
  if (!isToken(text))
    throw new TriadError(
      "TRIAD_BAD_REQUEST",
      `"${text.slice(0, 80)}" cannot be part of a NATS subject`,
    );
  return text;
}

/** A task's id may end with `@` and its tenant. */
const isTaskPart = (text: string): boolean => isId(text) && isToken(nameIn(text));

function taskPart(text: string): string {
  if (!isTaskPart(text))
    throw new TriadError(
      "TRIAD_BAD_REQUEST",
      `"${text.slice(0, 80)}" cannot be part of a NATS subject`,
    );
  return text;
}

export type RaftLane = "control" | "replicate" | "snapshot";

export interface Subjects {
  raft(node: string, lane: RaftLane): string;
  /** All lanes of a node. */
  raftAll(node: string): string;
  propose(node: string): string;
  read(node: string): string;
  /**
   * Requests of other coordinators for tasks. Only the third release uses it, like `checkpoint`.
   */
  task(node: string): string;
  chunk(node: string): string;
  /** Requests of the client API, and how much of their answers has been read. */
  api(node: string): string;
  status(node: string): string;
  statusAll(): string;
  commit(group: number): string;
  /** The leader's checkpoints, for followers that store them. */
  checkpoint(group: number): string;
  decision(): string;
  inbox(worker: string): string;
  heartbeat(worker: string): string;
  heartbeatAll(): string;
  taskEvents(task: string): string;
}

export function subjectsOf(cluster: string): Subjects {
  const root = `triad.${token(cluster)}`;
  return {
    raft: (node, lane) => `${root}.raft.${token(node)}.${lane}`,
    raftAll: (node) => `${root}.raft.${token(node)}.*`,
    propose: (node) => `${root}.coordinator.${token(node)}.propose`,
    read: (node) => `${root}.coordinator.${token(node)}.read`,
    task: (node) => `${root}.coordinator.${token(node)}.task`,
    chunk: (node) => `${root}.coordinator.${token(node)}.chunk`,
    api: (node) => `${root}.coordinator.${token(node)}.api`,
    status: (node) => `${root}.coordinator.${token(node)}.status`,
    statusAll: () => `${root}.coordinator.*.status`,
    commit: (group) => `${root}.commit.${group}`,
    checkpoint: (group) => `${root}.checkpoint.${group}`,
    decision: () => `${root}.route.decision`,
    inbox: (worker) => `${root}.worker.${token(worker)}.inbox`,
    heartbeat: (worker) => `${root}.worker.${token(worker)}.heartbeat`,
    heartbeatAll: () => `${root}.worker.*.heartbeat`,
    taskEvents: (task) => `${root}.task.${taskPart(task)}.events`,
  };
}

export type ParsedSubject =
  | {
      readonly kind: "raft";
      readonly cluster: string;
      readonly node: string;
      readonly lane: RaftLane;
    }
  | {
      readonly kind: "propose" | "read" | "task" | "chunk" | "api" | "status";
      readonly cluster: string;
      readonly node: string;
    }
  | { readonly kind: "inbox" | "heartbeat"; readonly cluster: string; readonly worker: string }
  | { readonly kind: "taskEvents"; readonly cluster: string; readonly task: string }
  | { readonly kind: "commit" | "checkpoint"; readonly cluster: string; readonly group: number }
  | { readonly kind: "decision"; readonly cluster: string }
  | { readonly kind: "discover" };

/** Undefined for subjects that are not Triad's. */
export function parseSubject(subject: string): ParsedSubject | undefined {
  if (subject === DISCOVER_SUBJECT) return { kind: "discover" };
  const [root, cluster, area, name, leaf, ...rest] = subject.split(".");
  if (root !== "triad" || !cluster || !isToken(cluster) || !area || !name || rest.length > 0)
    return undefined;
  if (area === "route")
    return name === "decision" && leaf === undefined ? { kind: "decision", cluster } : undefined;
  if (area === "commit" || area === "checkpoint")
    return leaf === undefined && /^(?:0|[1-9]\d{0,8})$/.test(name)
      ? { kind: area, cluster, group: Number(name) }
      : undefined;
  if (area === "task")
    return leaf === "events" && isTaskPart(name)
      ? { kind: "taskEvents", cluster, task: name }
      : undefined;
  if (!isToken(name)) return undefined;
  if (area === "raft") {
    return leaf === "control" || leaf === "replicate" || leaf === "snapshot"
      ? { kind: "raft", cluster, node: name, lane: leaf }
      : undefined;
  }
  if (area === "coordinator") {
    const known =
      leaf === "propose" ||
      leaf === "read" ||
      leaf === "task" ||
      leaf === "chunk" ||
      leaf === "api" ||
      leaf === "status";
    return known ? { kind: leaf, cluster, node: name } : undefined;
  }
  if (area === "worker")
    return leaf === "inbox" || leaf === "heartbeat"
      ? { kind: leaf, cluster, worker: name }
      : undefined;
  return undefined;
}
