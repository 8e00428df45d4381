/**
 * The schemas of the responses for the dashboard: lists, timelines, the details of a step, and live
 * data. tasks.ts explains how the schemas are used.
 */

import { EFFECT_KINDS, viewReportSchema } from "@triad/protocol";
import { CALL_STATES } from "@triad/protocol/internal";
import { z } from "zod";
import { fileView } from "./files.ts";
import { facts, json, optional, time, whole } from "./parts.ts";
import {
  calledView,
  goesOnView,
  joinedView,
  requirements,
  routingDecision,
  stepView,
  taskError,
  taskSummarySchema,
  usage,
  waitingView,
} from "./tasks.ts";
import { clusterView } from "./team.ts";

const sentBy = optional(z.string()).describe(
  "Who sent the answer, as checked: `owner`, a key's name, or `unchecked` if the cluster has no token.",
);

export const failedCallView = z.object({
  kind: z.enum(["tool", "model"]),
  name: z.string(),
  count: whole.describe(
    "How often it has failed in this task. The other fields are those of the last time.",
  ),
  retries: optional(whole).describe(
    "How many of these failures were retried, by an equal call or by a fallback model.",
  ),
  agent: z.string(),
  step: whole,
  error: z.string(),
});
const failedCalls = optional(z.array(failedCallView)).describe(
  "The tools and models that have failed in it, the latest first. The task may still complete.",
);

export const taskRow = z
  .object({
    ...taskSummarySchema.shape,
    conversation: z.string(),
    queued: z
      .boolean()
      .describe(
        "Whether it has not started yet, because of an earlier task of its conversation or its `startAt`.",
      ),
    input: z.string().describe("The beginning of its input."),
    answer: optional(z.string()).describe("The beginning of its output."),
    failedCalls,
    failedBelow: optional(z.array(failedCallView)).describe(
      "The same of its subagents, at any depth. Only a task without a caller has it.",
    ),
    firstAgent: z.string().nullable(),
    lastAgent: z
      .string()
      .nullable()
      .describe("The agent that has its current step, or took the last one."),
    steps: whole,
    handoffs: whole,
    waitingFor: optional(waitingView).describe("While it waits for people: the first question."),
    alsoWaitingFor: optional(z.array(waitingView)).describe(
      "The other questions that people must answer.",
    ),
  })
  .meta({ id: "TaskRow" });

export const taskListView = z
  .object({
    tasks: z
      .array(taskRow)
      .describe("Open tasks first, the newest first. Then ended tasks, the latest end first."),
    next: optional(z.string()).describe(
      "Pass it as `after` to get the next page. Absent on the last page. A page may be short or empty although others follow.",
    ),
    examined: optional(whole).describe("With `next`: how many tasks were examined for this page."),
  })
  .meta({ id: "TaskList" });

const member = { step: whole, member: whole };
export const startView = z.object({
  ...member,
  agent: z.string(),
  worker: z.string(),
  attempt: whole,
  fence: whole,
  at: time,
});
export const stepBarView = z.object({
  n: whole,
  joined: optional(joinedView),
  agent: z.string(),
  worker: z.string(),
  attempt: whole,
  starts: whole.describe("Number of starts over all attempts."),
  outcome: z.string(),
  startedAt: time,
  finishedAt: time,
  facts: z.array(z.string()).describe("Names of the facts that it set or removed."),
});

const effectOf = { ...member, n: whole.describe("Number of the effect within its step.") };
export const askedView = z.object({
  ...effectOf,
  agent: z.string(),
  name: z.string(),
  question: optional(z.string()),
  stop: optional(z.string()).describe("The id of the stop, if the code no longer fits the task."),
  isFromSubagent: optional(z.literal(true)).describe(
    "The entry is a call of a subagent that has asked. The question is in the subagent's own task.",
  ),
  answer: optional(json).describe("The answer, or the beginning of it."),
  answeredBy: optional(z.string()).describe("Who answered, by the name that came with the answer."),
  sentBy,
  askedAt: time,
  endedAt: optional(time),
});
/** A period in which a step slept, or waited for a task that it had called. */
export const awayView = z.object({
  ...effectOf,
  startedAt: time,
  endedAt: optional(time),
  call: optional(calledView).describe("The called task. Absent if the step slept."),
});

const isForChatAgent = optional(z.literal(true)).describe(
  "A chat agent has the task. Only its application can continue, retry or repeat it.",
);

export const taskTimelineView = z.object({
  ...taskSummarySchema.shape,
  isForChatAgent,
  queued: z.boolean(),
  input: z.string(),
  failedCalls,
  waitingFor: optional(z.array(waitingView)).describe("While it waits for people: the questions."),
  asked: optional(z.array(askedView)).describe("The questions that it asked people, in order."),
  away: optional(z.array(awayView)).describe(
    "Times when its steps slept or waited for tasks that they had called.",
  ),
  outputFiles: optional(z.array(fileView)).describe(
    "The files that its agents have made for the answer.",
  ),
  steps: z.array(stepBarView),
  // Consecutive model rounds of one agent are shown as one "joined" step. It has the assignment of
  // its first round, and the step number of its last.
  starts: z
    .array(startView)
    .describe(
      "Each assignment of a step to a worker. Joined steps have their first one, with the number of the last.",
    ),
  stepsLeftOut: whole.describe(
    "Number of earlier steps that are left out to keep this answer small.",
  ),
});
export const timelineView = z
  .object({
    conversation: z.string(),
    title: optional(z.string()).describe("The title of its stored chat, if it has one."),
    tasks: z.array(taskTimelineView),
    tasksLeftOut: whole,
  })
  .meta({ id: "Timeline" });

export const requestView = z
  .object({
    instructions: z.string().describe("The system message, up to 65,536 characters."),
    tools: z
      .array(json)
      .describe("Each with its name, its description and the schema of its input."),
    settings: z.record(z.string(), json),
    messages: z.array(json).describe("In the format of the AI SDK. A file is a reference here."),
  })
  .meta({ id: "ModelRequest" });
export const effectView = z
  .object({
    n: whole,
    member: whole,
    inCheck: optional(z.literal(true)).describe(
      "A guardrail made the call before the first step. These calls have their own numbers.",
    ),
    name: z
      .string()
      .describe(
        "`generate` is a model call, `tool:NAME` a tool call, `ask` a question, `turn.embed` the vector of a text. Other names come from the agent's code.",
      ),
    kind: optional(z.enum(EFFECT_KINDS)).describe(
      "What it is, whatever its name. `message` and `poll` belong to a call of a remote agent, `listing` reads the tools of an MCP server, and `note` is a value that the step made.",
    ),
    state: z
      .enum(["running", "done", "failed", "waiting", "again"])
      .describe(
        "`running`: begun, without an outcome yet. `waiting`: a person is asked. `again`: it will be called again.",
      ),
    callState: optional(z.string()).describe(
      `For the last record of a call: the state of the whole call. Today it is one of ${CALL_STATES.join(", ")}.`,
    ),
    attempt: whole.describe("The latest attempt that called it."),
    input: optional(z.string()).describe(
      "The beginning of its input, as JSON text. A long input of a model call lacks the middle of its texts instead.",
    ),
    output: optional(json).describe("Its result. With `outputBytes`: only the beginning, as text."),
    outputBytes: optional(whole),
    stack: optional(z.string()).describe("Where a tool or an effect has thrown."),
    request: optional(requestView).describe(
      "For the model of a round, once the call has ended: what it was sent.",
    ),
    error: optional(taskError),
    question: optional(z.string()),
    choices: optional(z.array(z.string())),
    answeredBy: optional(z.string()).describe(
      "Who answered, by the name that came with the answer.",
    ),
    sentBy,
    usage: optional(usage).describe("For a model call: its tokens and cost."),
    fallback: optional(z.string()).describe(
      "For a model call: the model that answered, if it is not the first of the agent's list.",
    ),
    isSummary: optional(z.literal(true)).describe(
      "The model was asked to sum up the conversation, because its context was full.",
    ),
    facts: optional(facts).describe(
      "For a tool call: the facts that it changed. null removes a fact.",
    ),
    call: optional(calledView).describe("For a call of another agent: the task that it opened."),
    startedAt: optional(time),
    endedAt: optional(time),
  })
  .meta({ id: "Effect" });
export const attemptView = z
  .object({
    member: whole,
    attempt: whole,
    agent: z.string(),
    worker: z.string(),
    startedAt: time,
    endedAt: time,
    error: taskError,
    stack: optional(z.string()),
  })
  .meta({ id: "FailedAttempt" });

const isInternal = optional(z.literal(true)).describe("Its agent is `internal`.");

export const openStepView = z
  .object({
    task: z.string(),
    conversation: z.string(),
    n: whole,
    outcome: z.enum(["open", "failed"]),
    isInternal,
    isForChatAgent,
    input: z.string(),
    agent: z.string().nullable(),
    worker: optional(z.string().nullable()).describe("null if no worker has had it yet."),
    attempt: optional(whole),
    startedAt: optional(time),
    decision: optional(routingDecision).describe(
      "Why the agent has the step, like `routing` of a committed step.",
    ),
    effects: z.array(effectView),
    next: optional(whole).describe("If there are more effects: the `after` of the next page."),
    failedAttempts: z.array(attemptView),
    waitingFor: optional(z.array(waitingView)),
    // Why the task waits, and when it continues or ends by itself.
    ...goesOnView.shape,
    error: optional(taskError),
  })
  .meta({ id: "OpenStep" });

export const viewReport = viewReportSchema;
export const stepDetailView = stepView
  .extend({
    task: z.string(),
    conversation: z.string(),
    isInternal,
    isForChatAgent,
    requires: requirements,
    view: viewReport
      .nullable()
      .describe("What the prompt contained and left out. null if the step built no prompt."),
    fences: z.array(whole),
    starts: whole.describe("Number of starts over all attempts."),
    seq: whole.nullable().describe("Number of its event in the transcript."),
    input: z.string().describe("The task's input."),
    before: facts.describe("Earlier values of the facts that it changed."),
    beforeUnknown: optional(z.array(z.string())).describe(
      "Changed facts whose earlier value is too far back in the transcript to be found.",
    ),
    effects: optional(z.array(effectView)).describe("Its effects in all attempts, in order."),
    next: optional(whole).describe("If there are more effects: the `after` of the next page."),
    failedAttempts: optional(z.array(attemptView)),
  })
  .meta({ id: "StepDetail" });

export const agentPoint = z.object({
  at: whole.describe("Milliseconds since the epoch."),
  skills: z.record(z.string(), z.object({ quality: z.number(), samples: whole })),
});
export const agentStepView = z.object({
  task: z.string(),
  conversation: z.string(),
  step: whole,
  worker: z.string(),
  outcome: z.string(),
  at: time,
  ms: z.number().describe("Time from its assignment to its commit."),
});
export const agentHistoryView = z
  .object({
    agent: z.string(),
    points: z.array(agentPoint).describe("Oldest first. One for each change of a value."),
    steps: z.array(agentStepView).describe("Newest first."),
  })
  .meta({ id: "AgentHistory" });

export const sample = z
  .object({
    at: whole.describe("End of the second, milliseconds since the epoch."),
    steps: whole,
    handoffs: whole,
    completed: whole,
    failed: whole,
    expired: optional(whole),
    fenced: whole,
    p50Ms: z.number().nullable().describe("Time from a step's assignment to its commit."),
    p99Ms: z.number().nullable(),
    open: whole.describe(
      "Tasks at the end of the second: all open ones. `waiting`: those that wait for a person.",
    ),
    waiting: whole,
    unplaced: whole.describe("Open tasks for which no worker has room."),
    restored: optional(z.literal(true)).describe(
      "This second is from before the coordinator's start. Only `completed`, `failed` and `expired` are known.",
    ),
  })
  .meta({ id: "Sample" });

export const healthView = z.object({
  checks: z
    .record(z.string(), z.object({ index: whole, hash: z.string() }))
    .describe(
      "State hash of each coordinator at its last checkpoint, to compare at equal indexes. Index 0: none yet.",
    ),
  lagMs: z.record(z.string(), z.number()).describe("Longest lag of each worker's event loop."),
});
export const overviewView = z.object({
  sample,
  cluster: clusterView,
  health: healthView,
  parked: z.array(taskRow),
});

export const spaceOverview = z.object({
  at: whole.describe("Milliseconds since the epoch."),
  space: z.string(),
  open: whole.describe("Its open tasks. `waiting`: those that wait for a person."),
  waiting: whole,
  parked: z.array(taskRow).describe("The tasks that have waited for a person the longest."),
});

const event = <Name extends string, Data extends z.ZodType>(name: Name, data: Data) =>
  z.object({ event: z.literal(name), data });
/** The event of `GET /v1/events` that a tenant's callers get instead of `overview`. */
export const spaceEventView = event("space", spaceOverview.describe("`space`: sent each second."));
/** The events of `GET /v1/events` for callers who see the whole cluster. */
export const liveEventView = z.discriminatedUnion("event", [
  event(
    "hello",
    z
      .object({ coordinator: z.string(), http: z.array(z.string()), samples: z.array(sample) })
      .describe("`hello`: the samples of the last ten minutes."),
  ),
  event("overview", overviewView.describe("`overview`: sent each second.")),
  event(
    "tasks",
    z
      .object({ tasks: z.array(taskRow), more: z.boolean() })
      .describe("`tasks`: the tasks that changed."),
  ),
]);
