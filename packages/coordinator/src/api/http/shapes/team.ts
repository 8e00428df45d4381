/**
 * The schemas of the responses about the team, its conversations and the cluster. tasks.ts explains
 * how the schemas are used.
 */

import { type ConversationMessage, TRANSCRIPT_EVENT_TYPES } from "@triad/protocol";
import { z } from "zod";
import { fileView } from "./files.ts";
import { facts, optional, time, whole } from "./parts.ts";
import { versionScoreView } from "./scores.ts";
import {
  candidateScore,
  confidence,
  jobCandidates,
  requirements,
  routeReason,
  routeRule,
  taskStatus,
  timerView,
} from "./tasks.ts";

export const messageSchema = z.looseObject({
  role: z.string(),
  by: z.string(),
  parts: z.array(z.looseObject({ type: z.string() })),
}) as unknown as z.ZodType<ConversationMessage>;

export const transcriptEvent = z.object({
  seq: whole.describe("From 1, without gaps."),
  prev: z.string().describe("Id of the previous event. Empty for the first."),
  id: z
    .string()
    .describe("SHA-256 of the event's canonical bytes, which include the previous event's id."),
  type: z.enum(TRANSCRIPT_EVENT_TYPES),
  at: whole.describe("Milliseconds since the epoch, by the leader's clock."),
  task: z.string(),
  step: whole.describe(
    "For `step` and `round`: the step's number. For a note: the step that it is about. Otherwise 0.",
  ),
  by: z
    .string()
    .describe(
      "`step`, `round`: the agent. `observed`: who said it, or `[triad]` for a note of the cluster. `opened`: `user`. `ended`: empty.",
    ),
  text: z
    .string()
    .describe(
      "`opened`: the input. `step`: the output. `observed`: the text. `ended`: the status, or `refused`. `round`: JSON with `text`, `calls` and `results`, or with `summary`. A round is stored as messages, and its id covers those.",
    ),
  body: optional(z.object({ ref: z.string(), bytes: whole, chunks: z.array(z.string()) })).describe(
    "Present if the output is stored outside the log. The id then covers this reference and the beginning of the text.",
  ),
  facts: facts.describe("Facts that the event set or removed."),
  files: optional(z.array(fileView)).describe("The files that came with a user's message."),
  user: optional(z.string()).describe(
    "The person who wrote a user's message. The id does not cover this field, nor the next.",
  ),
  messages: optional(z.string()).describe(
    "JSON: what models get in place of a note's text, or before the end of a task, such as an answer that was stopped.",
  ),
  content: optional(z.array(messageSchema)).describe(
    "Of a `round`: its messages. Each has a `role` and typed `parts`, such as `text`, `reasoning`, `tool-call` and `tool-result`. Ignore parts of other types.",
  ),
});

export const conversationView = z
  .object({
    conversation: z.string(),
    root: z.string().describe("Id of the last event. It fixes the whole history."),
    events: z.array(transcriptEvent),
    eventsLeftOut: optional(
      whole.describe(
        "Number of earlier events that are left out because of `last`, or because the transcript is too long for one answer.",
      ),
    ),
    eventsTotal: optional(whole).describe("With `last` or `before`: the number of all its events."),
    callers: optional(z.record(z.string(), z.string())).describe(
      "For each event that is the input of a subagent or a background task, by its `seq`: the agent that has written it.",
    ),
    facts,
    provenance: z
      .record(
        z.string(),
        z.object({ version: whole, task: z.string(), step: whole, agent: z.string() }),
      )
      .describe("For each fact: its version, and the task, step and agent that set it."),
    tasks: z.array(z.object({ task: z.string(), status: taskStatus })),
    chat: optional(z.object({ id: z.string(), title: z.string(), metadata: facts })).describe(
      "The stored chat of which it is a branch.",
    ),
    actor: optional(z.object({ name: z.string(), key: z.string() })).describe(
      "The actor whose conversation it is.",
    ),
    timers: optional(z.array(timerView)).describe("The earliest first."),
    temporary: optional(z.literal(true)).describe("It belongs to a temporary chat."),
    verified: optional(z.boolean()).describe(
      "Only with `verify`: whether the recomputed hash chain ends in `root`.",
    ),
  })
  .meta({ id: "Conversation" });

const mean = z.number().nullable();
export const versionFiguresView = z.object({
  steps: whole,
  failures: whole.describe("Number of failed attempts."),
  quality: mean.describe("Mean quality of the rated steps. null if none was rated."),
  latencyMs: mean.describe("Mean duration of a step."),
  costUsd: mean.describe("Mean cost of a step."),
});

export const versionView = z
  .object({
    version: z.string().describe("Hash of the team's file, its imports and its declarations."),
    share: z.number().describe("Its share of new conversations, from 0 to 1."),
    current: z.boolean(),
    workers: z.array(z.string()),
    running: whole.describe("Number of steps that its workers are running."),
    ...versionFiguresView.shape,
    scores: optional(z.array(versionScoreView)).describe(
      "Its scores and ratings. Each conversation counts once.",
    ),
    unproven: optional(
      z
        .literal(true)
        .describe(
          "None of its agents has passed its trial yet, or one is failing. The previous version repeats steps that fail in this one.",
        ),
    ),
    since: optional(
      z.string().describe("ISO 8601, by the leader's clock. Absent if no worker runs it any more."),
    ),
    untestedAgents: optional(z.array(z.string())).describe(
      "During a rollout: the agents of the new version that have not passed their trial yet.",
    ),
    uncheckedAgents: optional(
      z.array(z.object({ agent: z.string(), reason: z.string() })),
    ).describe(
      "The agents whose models the deployment could not check, each with the reason. At most 100.",
    ),
    toolCalls: optional(whole).describe(
      "Number of tool calls that have ended. Absent if there were none.",
    ),
    failedToolCalls: optional(whole).describe(
      "Number of tool calls that threw or had an invalid input, also if only the model saw the error.",
    ),
    warning: optional(z.string()),
    takenBack: optional(z.string().describe("Why the cluster went back to the previous version.")),
  })
  .meta({ id: "Version" });

export const skillView = z.object({
  quality: z.number(),
  done: z.number(),
  samples: whole,
  latencyMs: z.number(),
  costUsd: z.number(),
});
export const measuredView = z.object({
  tasks: whole.describe("How often it has finished a task or handed it off."),
  failures: whole.describe("Failed attempts."),
  success: z
    .number()
    .nullable()
    .describe(
      "The share of attempts that succeeded. Like the means, it is null if nothing was measured.",
    ),
  ratings: whole,
  rating: z.number().nullable(),
  latencyMs: z.number().nullable(),
  costUsd: z.number().nullable(),
});
export const tripleView = z
  .object({
    prompt: z.object({ template: z.string(), version: whole }),
    context: z.object({ dim: whole, norm: z.number(), steps: whole }),
    capabilities: z.record(z.string(), skillView),
  })
  .describe(
    "Its prompt, its context vector and its skills. For each skill: `quality`, the share of successful steps (`done`), the number of committed " +
      "steps (`samples`), and their mean duration and cost.",
  );
export const agentView = z
  .object({
    id: z.string().describe("The agent's name."),
    workers: z.array(z.string()),
    actors: whole.describe("Number of conversations in which it is running a step."),
    status: z.enum(["up", "down"]),
    failures: optional(whole).describe(
      "Number of failed attempts. `triple.context.steps` counts those that answered a task or handed it off.",
    ),
    versions: optional(
      z.array(z.object({ version: z.string(), ...versionFiguresView.shape })),
    ).describe("Its latest versions, the newest last."),
    description: optional(z.string()),
    model: optional(z.string()),
    tools: optional(
      z.array(
        z.object({
          name: z.string(),
          description: z.string(),
          needsApproval: optional(z.boolean()),
        }),
      ),
    ).describe(
      "The tools that it lists. Without `instructions`, a name is given in words, such as `find trip`, and `needsApproval` is absent.",
    ),
    handedTo: optional(z.record(z.string(), whole)).describe(
      "How often it has handed off to each agent, for the 32 latest receivers.",
    ),
    called: optional(z.record(z.string(), whole)).describe(
      "The same for its calls of agents, also in the background.",
    ),
    measured: optional(z.record(z.string(), measuredView)).describe(
      "What was counted for each skill, and under `*` for all its work. `triple.capabilities` has the router's estimates, which begin with a guess.",
    ),
    instructed: optional(z.enum(["rounds", "step"])).describe(
      "Set if `triple.prompt.template` holds its `instructions`. That is empty if they are a function. `rounds`: Triad runs its model " +
        "and its tools. `step`: it has its own code.",
    ),
    handoffs: optional(z.array(z.string())).describe(
      "The agents that it may hand off to. It keeps a conversation in which it answered last.",
    ),
    calls: optional(z.array(z.string())).describe("The agents that its model may call."),
    entry: optional(z.literal(true).describe("It gets the messages that no other agent keeps.")),
    internal: optional(z.literal(true).describe("Only hand-offs and calls reach it.")),
    triple: tripleView,
  })
  .meta({ id: "Agent" });
export const agentList = z.object({
  agents: z.array(agentView),
  total: z
    .number()
    .int()
    .describe("Number of agents with `like` in their names, including those beyond `limit`."),
});

export const explainView = z
  .object({
    agent: z.string(),
    score: z.number(),
    runnerUp: z.string().nullable(),
    reason: routeReason,
    rule: routeRule,
    requires: requirements.nullable(),
    candidates: z.array(candidateScore),
    jobCandidates,
    confidence,
  })
  .meta({ id: "Explanation" });

export const coordinatorView = z.object({
  id: z.string(),
  // Not 0 while it is unknown, because kill(2) takes 0 as "every process of my group".
  pid: whole.nullable().describe("null until this coordinator has heard from that one."),
  role: z.enum(["leader", "follower", "candidate", "down"]),
  term: whole,
  commitIndex: whole,
  appliedIndex: whole,
  http: z.string(),
  stateHash: z.string(),
  supportsLevel: optional(whole).describe(
    "The highest feature level that its version supports. Absent if unknown.",
  ),
  learner: optional(z.literal(true).describe("It is still catching up and does not vote yet.")),
  startedAt: optional(time).describe("When its process started."),
  crashed: optional(
    z.literal(true).describe("Its process before this one ended without being stopped."),
  ),
  busyRatio: optional(z.number()).describe(
    "The share of five recent seconds in which its main thread has computed.",
  ),
  diskFreeBytes: optional(z.number().int()).describe("Free space on the disk of its data folder."),
  diskFull: optional(z.literal(true)).describe("That disk is below its reserve."),
  diskFullInDays: optional(whole).describe(
    "When that disk will reach its reserve. Absent if its use does not grow, and in the first hour.",
  ),
  snapshotFitsDays: optional(whole).describe(
    "For how many more days that disk has room for a snapshot. 0: it has none. Absent if no end is in sight.",
  ),
  erasureBytesPerDay: optional(whole).describe(
    "How much it writes in a day to erase temporary chats, at the recent rate. Rounded to whole GB, and absent if that is 0.",
  ),
  copyProblem: optional(z.string()).describe(
    "Why it can't copy its state for a coordinator that was away for long.",
  ),
  log: optional(z.string()).describe("The file with its log, on its own machine."),
  downSince: optional(time).describe(
    "If it is down: since when this coordinator has not heard from it.",
  ),
});
export const workerView = z.object({
  id: z.string(),
  pid: whole,
  state: z.enum(["up", "draining", "down"]),
  threads: whole,
  agents: whole,
  inFlight: whole,
  busyRatio: optional(z.number()).describe(
    "The share of five recent seconds in which its step threads have computed.",
  ),
  http: z.string().describe("Address of its /metrics and /healthz. Empty if it has none."),
  version: optional(z.string().describe("Version of the team that it runs.")),
  pools: optional(z.array(z.string())).describe(
    "The pools whose agents it runs. If absent: `default`.",
  ),
  downSince: optional(time),
  lost: optional(z.boolean()).describe(
    "If it is down: whether it crashed or fell silent, instead of stopping in an orderly way.",
  ),
  crashedAt: optional(time).describe(
    "When it last crashed or stopped responding, even if it is up again.",
  ),
});
export const modelLineView = z.object({
  model: z.string(),
  calls: whole.describe("Running calls."),
  waiting: whole.describe("Waiting calls. Waiting uses no attempt."),
});
export const callFailuresView = z.object({
  kind: z.enum(["tool", "model"]),
  name: z.string(),
  calls: whole,
  failedCalls: whole,
  isFailing: z
    .boolean()
    .describe("At least three, and at least half, of its last ten calls have failed."),
  failedAt: time,
  error: optional(z.string()).describe("The latest error, unless its task was deleted."),
});
export const clusterView = z
  .object({
    cluster: z.string(),
    team: optional(z.string()).describe("The name of its team."),
    defaults: optional(z.string()).describe(
      "Always `1.1`. The CLI of 1.1.0 assumes lower size limits without it.",
    ),
    refuses: optional(
      z.array(z.object({ feature: z.string(), reason: z.string() })).readonly(),
    ).describe(
      "What this coordinator refuses because a setting is missing: `uploads` or `runtimeContext`.",
    ),
    level: optional(whole).describe(
      "The feature level: the release whose rules the cluster follows.",
    ),
    leader: z.string().nullable(),
    term: whole,
    coordinators: z.array(coordinatorView),
    noLeaderSince: optional(time).describe(
      "Without a leader: since when this coordinator has heard of none.",
    ),
    workers: z.array(workerView),
    pools: optional(
      z.array(z.object({ pool: z.string(), workers: whole, waiting: whole })),
    ).describe(
      "Set if an agent names a pool: the workers that are up in each, and the tasks that wait for a slot there.",
    ),
    tasks: z.object({
      running: whole,
      completed: whole,
      failed: whole,
      cancelled: optional(whole),
      expired: optional(whole),
    }),
    loadError: optional(z.string()).describe("In `triad dev`: why the saved team does not load."),
    bottleneck: optional(
      z.object({
        kind: z.enum(["workers", "coordinator", "model"]),
        names: z.array(z.string()).describe("The pools, coordinators or models."),
      }),
    ).describe("What limits the cluster now. Absent if it has room for more work."),
    versionFaults: optional(
      z.array(
        z.object({
          kind: z.enum(["unready", "rollback", "refused", "regression"]),
          name: z.string().describe("The version. For a `regression`, the agent."),
          tool: optional(z.string()).describe(
            "Set if it is a tool that fails, and not the agent's steps.",
          ),
          reason: z.string(),
        }),
      ),
    ).describe(
      "What is wrong with a deployment: its workers are `unready`, it had a `rollback`, a new model has `refused` its check, or an agent fails far more often (`regression`).",
    ),
    stoppedTasks: optional(whole).describe(
      "The tasks that have stopped at a code change, if there are any.",
    ),
    awaitingSignals: optional(whole).describe(
      "The tasks that wait for a signal, if there are any.",
    ),
    outages: optional(
      z.array(
        z.object({
          kind: z.string(),
          services: z.array(z.string()),
          reason: z.string(),
          since: z.string(),
          needsOperator: optional(z.boolean()).describe(
            "It refuses the key, the credit or the model.",
          ),
          tasks: whole,
        }),
      ),
    ).describe("Unavailable services, and how many tasks wait for each."),
    callFailures: optional(z.array(callFailuresView)).describe(
      "Up to ten tools and models whose calls have failed in the last ten minutes, the worst first.",
    ),
    expiringChats: optional(z.object({ chats: whole, at: time })).describe(
      "During the week after `chats.retention` was shortened: how many chats will go, and when.",
    ),
    isListingChats: optional(z.literal(true)).describe(
      "The chats of the previous release are still being listed, so a search may miss old ones.",
    ),
    unreadTexts: optional(z.object({ unread: whole, routed: whole })).describe(
      "Set if many of the latest routed messages are in a language that the router can't read.",
    ),
    models: optional(z.array(modelLineView)).describe(
      "Models whose limits make calls wait. Waiting uses no attempt.",
    ),
  })
  .meta({ id: "Cluster" });
