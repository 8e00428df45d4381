/**
 * A story is plain data: what the tools are like, what the model will ask for, and what people do
 * at which moment. What is off is left out, so a story can be printed, shrunk and kept as JSON.
 */

import type { ActorAction } from "../actors/script.ts";

/** Each field may be missing. */
type Options<Fields> = { readonly [Name in keyof Fields]?: Fields[Name] | undefined };

export type Side = "anybody" | "user" | "staff";

/**
 * The first three stop a task that has paid. `patched` renames the payment behind `turn.patched`.
 * Where code does the job, it also moves the payment to the job's last step, or back.
 */
export const TOOL_SLEEP_MS = 200;

export const EDITS = ["renamed", "otherInput", "addedWrite", "patched"] as const;
export type Edit = (typeof EDITS)[number];

/** Each tool pays at the bank, unless it runs in the browser. */
export type Traits = Options<{
  /** Default: a recorded tool. `workflow` has `effect: false`. It pays first, and then waits. */
  kind: "workflow" | "mcp" | "browser";
  approval: Side;
  asks: Side | "inChat";
  /** It looks up a price, asks whether to pay it, and pays it. The price rises so many times. */
  priceRises: 1 | 2;
  awaitsSignal: true;
  sleeps: true;
  readOnly: true;
  once: true;
  /** With `drops`, the bank returns the money, and then loses its first response. */
  undo: "works" | "fails" | "drops";
  onDoubt: "sameKey" | "ask" | "repeat";
  /** `declines` refuses only the first key. The last four take the money, and then lose the first response or two. */
  bank: "refuses" | "declines" | "drops" | "dropsTwice" | "hangs" | "gatewayFails";
  /** Its first run pays, and then works on beyond its time limit. */
  isSlow: true;
  /** With `ask`: its first run pays, and then throws an error that Triad does not recognize. */
  breaksAfterPaying: true;
  /** It never takes its idempotency key, so the bank takes each request for a new payment. */
  ignoresKey: true;
  /** For a recorded tool: it returns its errors instead of throwing them. */
  catchesErrors: true;
  /** Its errors don't show their cause. */
  wrapsErrors: true;
  /** It sends a report of each error, and does not wait for that. */
  reportsErrors: true;
  /** It has `retry`. With `givesUp`, its errors are NonRetryableErrors. */
  retries: true;
  givesUp: true;
  /** For a `readOnly` tool: a request that hangs stays stuck. */
  ignoresSignal: true;
  /** For a `readOnly` tool: at its end, it appends to a fact that no other kind of tool uses. */
  notesSource: true;
  /** The staff approves it only with other arguments. */
  isEdited: true;
  /** How each deployment edits a `workflow` or an inner tool. */
  edit: Edit;
  /** For a chat agent: it pays through an inner tool, with the key of that tool. */
  isNested: true;
  failsStep: true;
  isLimited: true;
  /** Stores its receipt in a fact of its own, and appends, counts, replaces and removes others. */
  setsFacts: true;
  /** With `setsFacts`: it also appends to a fact before it pays, so a conflict can stop it early. */
  notesCall: true;
  /** A few such results fill the model's context. */
  isLong: true;
  /** Its result and a fact of the user have a secret of that user. */
  isPrivate: true;
}>;

/** `fatal` is the provider's filter, and lasts until somebody retries a task. The others pass. */
export type ModelFault = "overloaded" | "rateLimited" | "unavailable" | "cut" | "empty" | "fatal";

/** The name of a tool, or the job of a called agent. */
export type Call = string | Job;

export interface Round extends Options<{ handsOff: true; fault: ModelFault }> {
  readonly calls: readonly Call[];
}

/** What a model or a step does for one message: its rounds, and then an answer, which may meet a fault. */
export interface Job
  extends Options<{
    fault: ModelFault;
    /** Its caller does not wait for it, and gets a report. */
    isBackground: true;
    /** What the agent that gets its report then does. */
    onReport: Job;
  }> {
  readonly id: string;
  readonly rounds: readonly Round[];
}

export interface Message
  extends Options<{
    /** The guardrail refuses it. */
    isForbidden: true;
    // Only the channel `tasks` has the others.
    whenBusy: "steer" | "interrupt" | "reject";
    user: "bob";
    /** It goes to the user's second conversation. */
    isElsewhere: true;
    ensemble: "first" | "majority" | "merge";
    hasDeadline: true;
    /** In responses of the model. */
    budget: number;
  }> {
  readonly job: Job;
}

/** These hit all stories of a server. The last two need a cluster. */
export const DISRUPTIONS = ["kill", "deploy", "outage", "killLeader", "killWorker"] as const;
export type Disruption = (typeof DISRUPTIONS)[number];

export type PlainAction =
  | "answer"
  | "type"
  | "signal"
  | "cancel"
  | "cancelCalled"
  | "retry"
  | "expire"
  | "regenerate"
  | "reload"
  // Waits for the end of the stream. No seed has it, because a stream may rightly stay open.
  | "read"
  // Closes the stream, so that the user lacks the rest of the answer. No seed has it.
  | "disconnect"
  | "switchVersion"
  | "finish"
  | "delete";

export type ActionOptions = Options<{
  /**
   * The action happens while the world holds back its response to the n-th request from now.
   * Default: when nothing runs.
   */
  at: number;
  /** Selects one of the questions, tasks or messages that fit. */
  which: number;
  /** For an answer. */
  saysNo: true;
  answersTwice: true;
  /** For a retry: the model asks for all its calls again. */
  startsOver: true;
}>;

export type Action = ActionOptions &
  (({ readonly do: "say" | "edit" } & Message) | { readonly do: PlainAction | Disruption });

/** How the user reaches the team. A `keptChat` is one that the page keeps. */
export type ChannelName =
  | "tasks"
  | "storedChat"
  | "keptChat"
  | "ownRoute"
  | "completions"
  | "responses";

/**
 * Where the code of the tools runs. Default: in the tools of agents with instructions.
 *
 * A model calls them as the tools of `turn.generate` in a hand-written step (`generate`), or of a
 * chat agent (`chatTool`). In the other places, code does the job without a model: a hand-written
 * step without or with `instructions`, one that calls `turn.tools` (`wrapped`), or a chat agent.
 */
export type Place = "generate" | "chatTool" | "step" | "instructed" | "wrapped" | "chat";

export interface Story
  extends Options<{
    /** The team has a guardrail and a memory. */
    isGuarded: true;
    place: Place;
    /** The route of a chat agent lets a new message interrupt the running answer. */
    interrupts: true;
    /** The chat of that route is temporary, so no list has its tasks. */
    isTemporary: true;
    /** What a route of its own does to the history. */
    shape: "onlyTexts" | "withNotes" | "window" | "summarized";
    /** Messages, arguments, questions, signals and facts are too large for the log. */
    hasLargeValues: true;
    /** Two versions of the team share the conversations. Only the simulation starts the second one. */
    hasCanary: true;
    /** The model repeats a call after any error: at once, or when the user writes again. */
    repeats: "atOnce" | "later";
    /** What happens meanwhile in another tenant, which has actors and timers. */
    actors: readonly ActorAction[];
  }> {
  readonly channel: ChannelName;
  readonly tools: Readonly<Record<string, Traits>>;
  readonly actions: readonly Action[];
}

type Placed = Pick<Story, "place">;

/** A route of the application calls it. */
export const hasChatAgent = ({ place }: Placed): boolean =>
  place === "chat" || place === "chatTool";

export const isDoneByCode = ({ place }: Placed): boolean =>
  place !== undefined && place !== "generate" && place !== "chatTool";

export const isPage = (channel: ChannelName): boolean =>
  channel === "storedChat" || channel === "keptChat" || channel === "ownRoute";

/** Triad has all versions of such a chat, and deletes them together. */
export const hasVersions = (channel: ChannelName): boolean =>
  channel === "storedChat" || channel === "ownRoute";

export const findDisruption = ({ actions }: Story): Disruption | undefined =>
  DISRUPTIONS.find((kind) => actions.some((action) => action.do === kind));

export const needsCluster = (story: Story): boolean =>
  ["killLeader", "killWorker"].includes(findDisruption(story) ?? "");

export const listCalls = (job: Job): readonly Call[] => job.rounds.flatMap(({ calls }) => calls);

/** The jobs of all messages, called agents and reports. */
export function listJobs(actions: readonly Action[]): readonly Job[] {
  const flatten = (call: Call): readonly Job[] =>
    typeof call === "string"
      ? []
      : [call, ...[listCalls(call), call.onReport ?? []].flat().flatMap(flatten)];
  return actions.flatMap((action) => ("job" in action ? flatten(action.job) : []));
}

/** Removes the undefined fields, and the tools that nobody calls. */
export function tidy(story: Story): Story {
  const called = new Set(listJobs(story.actions).flatMap(listCalls));
  const tools = Object.entries(story.tools).filter(([name]) => called.has(name));
  return JSON.parse(JSON.stringify({ ...story, tools: Object.fromEntries(tools) }));
}
