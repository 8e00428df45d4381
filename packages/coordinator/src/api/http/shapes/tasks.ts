/**
 * The zod schemas (shapes) of the responses about tasks and their steps.
 *
 * `node scripts/reference/main.ts` generates the client's types and the manual from the schemas of
 * this folder: `taskView` becomes the type `TaskView`. Later versions may add fields, but remove
 * none. Responses are not validated at run time, because a mistake in a schema must not keep a
 * coordinator from showing a committed task.
 */

import { aggregateNames, REFUSALS, ROUTE_REASONS, TASK_STATUSES, WHEN_BUSY } from "@triad/protocol";
import { z } from "zod";
import { fileView } from "./files.ts";
import { facts, json, labels, optional, time, whole } from "./parts.ts";
import { ratingView, scoreView } from "./scores.ts";

export const taskStatus = z.enum(TASK_STATUSES);
export const requirements = z.record(z.string(), z.number());

export const acceptedTask = z
  .object({
    task: z.string(),
    conversation: z.string(),
    status: z.literal("accepted"),
    commitIndex: whole.describe("Index of the task's log entry, which a majority has on disk."),
  })
  .meta({ id: "Accepted" });

export const scoreParts = z
  .object({
    time: z.number(),
    cost: z.number(),
    affinity: z.number(),
    quality: z.number(),
    incumbent: z.number(),
  })
  .describe("They add up to the score.");
export const candidateScore = z.object({ agent: z.string(), score: z.number(), parts: scoreParts });
export const routeReason = z.enum(ROUTE_REASONS);
export const confidence = z.exactOptional(
  z
    .number()
    .describe(
      "If a text decides: how sure the router is, from 0 to 1. Below 0.5, the best agent is a guess.",
    ),
);
export const routeRule = z.exactOptional(
  z
    .enum(["entry", "keeps"])
    .describe(
      "Set if a rule of the team has decided: the agent or its skill is the entry, or it keeps the conversation.",
    ),
);
export const jobCandidates = z.exactOptional(
  z
    .array(candidateScore)
    .describe(
      "If a text has chosen a job that several agents share: their scores by the capability matrix and the load. `reason` and `runnerUp` are then about these.",
    ),
);
export const routingDecision = z.object({
  score: z.number(),
  runnerUp: z.string().nullable(),
  candidates: z.array(candidateScore).describe("The best first, at most eight."),
  jobCandidates,
  reason: routeReason,
  rule: routeRule,
  replaces: optional(z.array(z.string())).describe(
    "The agents that had the step before and failed permanently. The router chose the first.",
  ),
  confidence,
  textKind: z.exactOptional(
    z
      .enum(["greeting", "vague", "reply"])
      .describe(
        "Set if the text says little: it is a greeting, a short request that fits no agent clearly, or a short reply.",
      ),
  ),
  lessons: z.exactOptional(
    whole.describe("With `confidence`: how many texts the router had learned."),
  ),
});

export const memberView = z.object({
  agent: z.string(),
  worker: z.string(),
  output: z.string().nullable().describe("null if it gave no answer."),
  weight: z.number(),
  outcome: z.string(),
  facts: optional(facts).describe("Facts that this member set."),
});

export const verdict = z
  .object({
    aggregate: z.enum(aggregateNames()),
    votes: optional(whole).describe(
      "For a vote: number of members that gave this answer. If the vote ended early, those until then.",
    ),
    of: optional(whole).describe("For a vote: number of members that were asked."),
    majority: optional(z.boolean()).describe(
      "For a vote: whether more than half of the asked members gave this answer. Weighted votes count by weight.",
    ),
    chosen: optional(z.string()).describe("For a judge: the agent whose answer it chose."),
    why: optional(z.string()).describe("For a judge: its reason."),
    contradictions: optional(z.array(z.string())).describe(
      "Facts that members set to different values. The value that most members set is kept.",
    ),
  })
  .meta({ id: "Verdict" });

export const usage = z.object({
  tokensIn: whole,
  tokensOut: whole,
  costUsd: z.number(),
  lacksPrices: optional(z.literal(true)).describe(
    "`true` if `costUsd` leaves out some of the tokens, because their model has no price.",
  ),
});

export const joinedView = z
  .object({ from: whole.describe("Number of the first step. `n` is that of the last.") })
  .describe(
    "Present if the entry stands for several steps: the rounds of one agent's model. GET /v1/tasks/:id/steps/:n has each of them.",
  );

export const stepView = z
  .object({
    n: whole,
    joined: optional(joinedView),
    agent: z.string(),
    worker: z.string(),
    attempt: whole.describe(
      "From 1. A step that lost its worker starts again in the same attempt.",
    ),
    outcome: z
      .string()
      .describe(
        "`finish`, `handoff`, or `continue` for a round after which the same agent goes on.",
      ),
    output: z.string(),
    body: optional(
      z.object({ ref: z.string().describe("SHA-256 of the complete output."), bytes: whole }),
    ).describe(
      "Present if the output is stored outside the log. `output` then holds only its beginning if this answer would grow too large.",
    ),
    facts,
    routing: routingDecision,
    agreement: z
      .number()
      .describe(
        "How far the contexts of the task's agents agreed after the step, from 0 to 1. For a vote: the answer's share of the votes.",
      ),
    usage: usage.describe(
      "Tokens and cost of its model calls, by the prices that the agent declares.",
    ),
    startedAt: time,
    finishedAt: time,
    members: optional(z.array(memberView)),
    verdict: optional(verdict).describe("For an ensemble: how its answers were combined."),
  })
  .meta({ id: "Step" });

export const taskError = z.object({
  code: z.string(),
  message: z.string(),
  details: optional(json),
});

const stopSide = z.object({
  name: optional(z.string()).describe("The name of the call. Absent for a typed input."),
  input: z.string().describe("Its beginning, as JSON text."),
});

export const waitingView = z.object({
  n: whole.describe("Number of the effect within its step, for POST /v1/tasks/:id/effects/:n."),
  questionId: optional(z.string()).describe(
    "Names this question. Send it with the answer, so that it can't count for a later question.",
  ),
  name: z.string(),
  step: whole,
  member: whole,
  agent: z.string(),
  question: optional(z.string()),
  choices: optional(z.array(z.string())).describe("The answers to choose from."),
  schema: optional(json).describe("JSON Schema of the answer."),
  tool: optional(
    z.object({
      name: z.string(),
      arguments: json,
      schema: json.describe("JSON Schema of the arguments."),
    }),
  ).describe(
    'The call that needs this approval. The answer `{ "arguments": … }` approves it with other arguments.',
  ),
  stop: optional(z.string()).describe(
    "Set if the task has stopped because its code has changed. Equal stops have the same value.",
  ),
  change: optional(
    z.object({ recorded: optional(stopSide), current: optional(stopSide) }),
  ).describe(
    "For a stop: the recorded call or typed input, and what the code has now. Only the view of a single task or step has it.",
  ),
  wholeAt: optional(z.string()).describe(
    "Set if `question` is only its beginning, and `tool` is left out. The `waitingFor` at this path has both whole.",
  ),
  approval: optional(
    z
      .literal(true)
      .describe(
        'It is the approval of a tool. The answer `{ "no": "…" }` refuses with a reason, which the model gets.',
      ),
  ),
  earlierCalls: optional(
    z.array(
      z.object({
        task: z.string(),
        at: time,
        state: z.enum(["done", "waiting", "unknown"]),
        isBeingUndone: optional(z.literal(true)).describe("Its undo has not ended yet."),
        result: optional(z.string()).describe("Its beginning, as JSON text."),
      }),
    ),
  ).describe(
    "For an approval: this user's last five equal calls in the conversation. `question` names them too.",
  ),
  recentCalls: optional(
    z.array(
      z.object({
        task: z.string(),
        at: time,
        state: z.string().describe("Such as `done`, `failed`, `unknown` or `undone`."),
        input: z.string().describe("The beginning of its arguments, as JSON text."),
        hasSameKey: z.boolean().describe("The approved call gets its idempotency key."),
      }),
    ),
  ).describe(
    "For an approval: this user's last five calls of the tool in the conversation, whatever their arguments.",
  ),
  answeredBy: optional(z.enum(["user", "staff"])).describe(
    "Set if only the task's user (`user`) or only a reviewer (`staff`) may answer.",
  ),
  until: optional(time).describe("After this time, the step goes on without an answer."),
  input: optional(z.string()).describe(
    "For a call whose outcome is unknown: the beginning of its input, as JSON text.",
  ),
  error: optional(z.string()).describe(
    "For such a call: the message of its error. Absent if a crash has interrupted the call.",
  ),
  undo: optional(z.literal(true)).describe(
    "The question is about work that could not be undone. `repeat` runs the undo again.",
  ),
  detached: optional(z.literal(true)).describe(
    "For a call whose outcome is unknown: no step waits for the answer, because the step is over or belongs to a chat agent. The answer is only recorded. `repeat` counts as `failed`, and does not make the call.",
  ),
});

export const heldKeyView = z.object({
  task: z.string().describe("The task that has made the call. It may be a subagent's."),
  id: z.string().describe("Names this try of the call, for DELETE /v1/tasks/:id/held-keys/:key."),
  tool: z.string(),
  input: z.string().describe("The beginning of its arguments, as JSON text."),
  state: z.string().describe("`failed` or `unknown`."),
  writes: z.array(z.string()).describe("The writing requests that have succeeded with this key."),
  warning: z.string().describe("Show this to whoever frees the key."),
});

export const outageView = z.object({
  kind: z.string().describe("`model`, `mcp` or `files`."),
  services: optional(z.array(z.string())).describe(
    "Any of them will do. The permission `chat` shows neither this nor `reason`.",
  ),
  reason: optional(z.string()).describe("The latest failure."),
  since: time,
  until: time.describe("The task waits no longer than this."),
});

export const awaitedSignal = z.object({
  name: z.string(),
  task: z.string().describe("The task whose step waits."),
  until: optional(time).describe("After this time, the step goes on without the signal."),
  misfit: optional(z.string()).describe(
    "Why the latest signal of this name did not fit the schema.",
  ),
});

export const signalReceipt = z
  .object({
    name: z.string(),
    repeated: z
      .boolean()
      .describe("The name had a signal with equal data, so nothing has changed."),
  })
  .meta({ id: "SignalReceipt" });

export const signalList = z
  .object({
    name: z.string(),
    signals: z
      .array(
        z.object({
          data: json,
          sentAt: time,
          sentBy: optional(z.string()).describe("As in the audit log."),
          expiresAt: time,
        }),
      )
      .describe("Those that are kept, oldest first."),
    waits: z.array(awaitedSignal).describe("Up to 100 of the waits for this name."),
  })
  .meta({ id: "Signals" });

export const taskActor = z.object({
  name: z.string(),
  key: z.string(),
  handler: optional(z.string()).describe("The handler that gets the message."),
});

export const timerView = z.object({
  name: z.string(),
  at: time.describe("When it is due next."),
  everyMs: optional(whole).describe("The interval of a timer that repeats."),
  handler: optional(z.string()),
  input: optional(json).describe("The handler's input, or the text that an agent gets."),
  user: optional(z.string()).describe("The user of the task that it opens."),
});

export const taskWait = z.object({
  kind: z
    .string()
    .describe(
      "`person`, `outage`, `signal`, `sleep`, `start`, `queue` or `agent`. Later releases may add others.",
    ),
  calledTask: optional(z.string()).describe(
    "The called task that has this wait, or that is awaited.",
  ),
  name: optional(z.string()).describe("The awaited agent, or the earlier task in the queue."),
  actor: optional(taskActor).describe(
    "The actor that is awaited, or in whose queue the message is. For `queue`, `name` is then the message that the actor handles now.",
  ),
  until: optional(time).describe("The end of a sleep, or the time of the start."),
  outage: optional(outageView),
  signal: optional(awaitedSignal),
});

/** When a task continues or ends by itself. */
export const goesOnView = z.object({
  waits: optional(z.array(taskWait)).describe(
    "Why it waits, the most pressing reason first. Up to 20, with those of the first 100 tasks that it awaits.",
  ),
  waitsForPerson: optional(z.literal(true)).describe(
    "It waits for a person, or a task that it awaits does, at any depth. In the second case, its status stays `running`.",
  ),
  startAt: optional(time).describe(
    "While the status is `queued`: the task does not start before this time.",
  ),
  sleepsUntil: optional(time).describe(
    "While the status is `waiting`: the task sleeps until this time and asks nobody.",
  ),
  outage: optional(outageView).describe(
    "The task waits for an unavailable service. Its status stays `running`.",
  ),
  awaitedSignals: optional(z.array(awaitedSignal)).describe(
    "The signals for which it waits. A single task also has those of the tasks that it called.",
  ),
  undoing: optional(taskStatus).describe(
    "The task undoes its work. Then it ends with this status.",
  ),
});

export const callerView = z
  .object({ task: z.string(), step: whole, conversation: z.string() })
  .describe("If an agent called this task: the step that called it.");

export const calledView = z.object({
  task: z.string(),
  conversation: z.string(),
  status: taskStatus,
  costUsd: z.number(),
  agent: z.string().nullable().describe("The agent that has the task, or took its last step."),
  actor: optional(taskActor).describe("Set if the task is a message to an actor."),
});

/** What every view of a task has. */
export const taskSummarySchema = z.object({
  task: z.string(),
  status: taskStatus,
  openedAt: time,
  endedAt: optional(time),
  error: optional(taskError),
  refusal: optional(z.enum(REFUSALS)).describe(
    "A guardrail refused the message (`input`) or the answer (`output`). The task is completed, and its output is the guardrail's text.",
  ),
  steeredBy: optional(z.string()).describe(
    "The task is cancelled, because this newer one goes on with its work. Nothing was undone.",
  ),
  rounds: optional(whole).describe(
    "Number of rounds in which its models called tools, handed off, or had to answer again.",
  ),
  usage: optional(usage).describe("Tokens and cost of the model calls in its committed steps."),
  ...goesOnView.shape,
  ...labels,
  actor: optional(taskActor).describe("Set if the task is a message to an actor."),
  sentBy: optional(z.string()).describe("For a message that a step has sent: the sender's task."),
  undoes: optional(z.string()).describe("The earlier message whose `undo` this one runs."),
  timer: optional(z.string()).describe("The name of the timer that has opened the task."),
  calledBy: optional(callerView),
  startedBy: optional(callerView).describe(
    "If an agent started this task in the background: the step that started it, in the outermost task.",
  ),
  started: optional(z.array(z.string())).describe(
    "The background tasks that it and its subagents have started, oldest first. Some may have been removed.",
  ),
  report: optional(z.string()).describe(
    "For a background task: the task that brings its result to the conversation that started it.",
  ),
  reportOf: optional(z.array(z.string())).describe(
    "For a report: the background tasks whose results it brings. Its input is a note, and not a user's message.",
  ),
  scores: optional(z.record(z.string(), scoreView)).describe(
    "By name. `quality` is its latest rating.",
  ),
  ratings: optional(z.array(ratingView)).describe("Its last 8 ratings, oldest first."),
  variants: optional(z.record(z.string(), z.string())).describe(
    "The variant of each agent that has some, also in tasks that it called.",
  ),
});

export const taskView = z
  .object({
    ...taskSummarySchema.shape,
    conversation: z.string(),
    output: optional(z.string()),
    facts: facts.describe(
      "Facts that its request and its own steps set, with their latest values.",
    ),
    steps: z
      .array(stepView)
      .describe(
        "One entry per committed step. The rounds of one agent are joined with the step that ends them.",
      ),
    agreement: optional(z.number()).describe(
      "How far the contexts of the task's agents agree. After a vote: the answer's share of the votes.",
    ),
    verdict: optional(verdict),
    partial: optional(z.object({ missing: z.array(z.number()) })).describe(
      "Present if an ensemble ended at its deadline with only a quorum: the missing members.",
    ),
    input: optional(z.string()).describe("The task's input."),
    replyTo: optional(z.string()).describe("As in its request."),
    files: optional(z.array(fileView)).describe("The files that came with the input."),
    outputFiles: optional(z.array(fileView)).describe(
      "The files that its agents have made for the answer.",
    ),
    waitingFor: optional(z.array(waitingView)).describe(
      "While the status is `waiting`: what people must answer.",
    ),
    queuedBehind: optional(z.string()).describe(
      "While the status is `queued`: the earlier task of the same conversation that must end first.",
    ),
    awaits: optional(z.array(calledView)).describe(
      "Tasks that its open step called and that have not ended.",
    ),
  })
  .meta({ id: "Task" });

export const taskResult = taskView
  .pick({
    task: true,
    conversation: true,
    status: true,
    output: true,
    outputFiles: true,
    error: true,
    refusal: true,
  })
  .meta({ id: "TaskResult" });

export const scheduleView = z
  .object({
    id: z.string(),
    cron: z.string().describe("Minute, hour, day of the month, month, day of the week."),
    zone: z.string(),
    input: z.string(),
    conversation: optional(z.string()).describe(
      "The conversation of all its tasks. If absent, each task has its own.",
    ),
    to: optional(z.string()),
    requires: optional(requirements),
    whenBusy: optional(z.enum(WHEN_BUSY)),
    ...labels,
    addedAt: time.describe("ISO 8601, by the leader's clock. When it was added, or last replaced."),
    nextAt: optional(time).describe(
      "ISO 8601, by the leader's clock. Absent if no further time matches.",
    ),
    last: optional(
      z.object({
        at: time,
        task: z.string(),
        status: optional(taskStatus).describe(
          "The task's status. Absent once retention has removed the task, like `conversation`.",
        ),
        conversation: optional(z.string()),
      }),
    ).describe("The latest time at which it opened a task."),
    lastError: optional(taskError).describe(
      "Why the task in `last` has failed, for example because its input does not fit. Absent once retention has removed that task, or the schedule was replaced.",
    ),
    missed: whole.describe("How often it should have opened a task, but did not."),
    lastMissed: optional(z.object({ at: time, error: taskError })),
  })
  .meta({ id: "Schedule" });

const committed = { task: z.string(), at: time };
const placed = {
  task: z.string(),
  step: whole,
  agent: z.string(),
  worker: z.string(),
  attempt: whole,
};
const ended = z.object({
  ...committed,
  step: optional(whole).describe("Number of the last committed step."),
  error: optional(z.string()).describe("The error message."),
});
/** The events of a task (`GET /v1/tasks/:id/events`) by name, with their data. */
export const taskEventData = z.object({
  accepted: z.object(committed).describe("`accepted`: a majority has the task on disk."),
  routed: z.object({ ...committed, ...placed }).describe("`routed`: a step was given to an agent."),
  started: z.object(placed).describe("`started`, live: the agent has started."),
  delta: z
    .object({ ...placed, text: z.string() })
    .describe("`delta`, live: text from the running step."),
  step: z.object({ ...committed, ...placed }).describe("`step`: a step was committed."),
  waiting: z
    .object({
      ...committed,
      ...placed,
      effect: z
        .string()
        .describe("`ask` for a question, else the name of the call whose outcome is unknown."),
      n: optional(whole).describe("Number of the effect, for POST /v1/tasks/:id/effects/:n."),
      question: optional(z.string()),
      calledTask: optional(z.string()).describe(
        "The task that asks, if this one has called it. Its answer goes there.",
      ),
    })
    .describe(
      "`waiting`: a person is asked, or the task sleeps. After `started`, a step sends its text from the beginning.",
    ),
  retried: z
    .object({ ...committed, step: whole })
    .describe("`retried`: the failed task continues from this step."),
  completed: ended.describe("`completed`: the last event, like the three below."),
  failed: ended.describe("`failed`"),
  cancelled: ended.describe("`cancelled`"),
  expired: ended.describe("`expired`"),
});
export const taskEventName = taskEventData.keyof();
