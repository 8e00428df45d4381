/**
 * The schemas of reports and bulk operations: open questions, changes of many tasks, costs, the
 * history and logs. tasks.ts explains how the schemas are used.
 */
import { ALL_HISTORY_KINDS, isId, limits } from "@triad/protocol";
import { z } from "zod";
import { ID_RULE } from "../request-rules.ts";
import { labels, optional, time, whole } from "./parts.ts";
import { retryBodySchema } from "./requests.ts";
import { taskFilter } from "./task-filter.ts";
import { callerView, taskError, taskStatus, usage, waitingView } from "./tasks.ts";

const count = (most: number) =>
  z
    .string()
    .regex(/^[1-9]\d{0,14}$/, "must be a whole number of at least 1")
    .transform(Number)
    .refine((value) => value <= most, `must be at most ${most}`);
const taskId = z
  .string()
  .refine(isId, "must be the id of a task")
  .meta({ ...ID_RULE, examples: ["t-1"] });
const agent = taskFilter.shape.agent.describe("Only this agent.");
const { space } = taskFilter.shape;

/** GET /v1/questions */
export const questionFilter = z.strictObject({
  agent,
  task: optional(taskId).describe("Only questions of this task, and of the tasks that it called."),
  stop: optional(z.string().max(64)).describe("Only the stops of this group, or `all` stops."),
  space,
  limit: count(limits.QUESTIONS_LISTED_MAX)
    .default(50)
    .describe(`Questions per page, at most ${limits.QUESTIONS_LISTED_MAX}.`),
  after: optional(
    z
      .string()
      .regex(
        /^\d{16}\.\d{16}\.[!-~]{1,256}$/,
        "must be the value of `next` from the previous page",
      ),
  ).describe("Value of `next` from the previous page."),
});
export const openQuestion = z
  .object({
    task: z.string(),
    conversation: z.string(),
    input: z.string().describe("The beginning of the task's input."),
    reportOf: optional(z.array(z.string())).describe(
      "If the task is a report: the background tasks whose results it brings.",
    ),
    startedBy: optional(callerView).describe(
      "If an agent has started the task in the background: its owner.",
    ),
    ...labels,
    askedAt: time,
    dueAt: optional(time).describe(
      "The deadline of the question or of its task, whichever comes first.",
    ),
    isUndoing: optional(z.literal(true)).describe(
      "The task has failed or was cancelled, and is undoing its work.",
    ),
    waiting: waitingView,
  })
  .meta({ id: "OpenQuestion" });
export const questionList = z
  .object({
    questions: z
      .array(openQuestion)
      .describe("The earliest deadline first. Then those without one, the oldest first."),
    total: whole.describe("Questions on all pages."),
    agents: z
      .array(z.object({ agent: z.string(), questions: whole }))
      .describe("All agents that ask, whatever `agent` says."),
    next: optional(z.string()).describe(
      "Pass it as `after` to get the next page. Absent on the last page.",
    ),
  })
  .meta({ id: "QuestionList" });

/** POST /v1/task-changes */
export const taskChangesSchema = z.strictObject({
  change: z.enum(["retry", "cancel"]),
  tasks: z
    .array(taskId)
    .min(1)
    .max(limits.TASKS_CHANGED_MAX)
    .describe(`Ids of up to ${limits.TASKS_CHANGED_MAX} tasks.`),
  ...retryBodySchema.unwrap().unwrap().shape,
});
export const changedTask = z
  .object({
    task: z.string(),
    status: optional(taskStatus).describe(
      "Its status afterwards. A task that had ended before it was cancelled keeps its status.",
    ),
    error: optional(taskError).describe("Instead of `status`: why the change was refused."),
  })
  .meta({ id: "ChangedTask" });

/** GET /v1/usage */
export const usageFilter = z.strictObject({
  days: count(limits.USAGE_DAYS_MAX)
    .default(30)
    .describe("How many days, today included. Days are in UTC."),
  agent,
  model: optional(z.string().max(limits.KEY_LENGTH_MAX)).describe("Only calls of this model."),
  agentDays: optional(z.enum(["true", "false"])).describe(
    "`true` adds `agentDays` to the report. Default: `false`.",
  ),
  hourly: optional(z.enum(["true", "false"])).describe(
    "`true` adds `hours` and `agentHours` to the report. Default: `false`.",
  ),
  space,
});
export const usageSums = z.object({
  steps: whole.describe("Steps that succeeded. Each answer of an ensemble's member counts."),
  failedAttempts: whole,
  calls: whole.describe("Calls of models, failed ones included."),
  failedCalls: whole,
  ...usage.shape,
});
export const usageRow = z
  .object({
    name: z.string().describe("The day, the hour, the agent or the model."),
    ...usageSums.shape,
    latency: optional(
      z.object({ calls: whole, p50Ms: z.number(), p95Ms: z.number(), p99Ms: z.number() }),
    ).describe(
      "For a model: percentiles of the time to its complete answer, and the number of calls that were timed. Those are the calls that succeeded without a fallback, from version 1.1 on.",
    ),
  })
  .meta({ id: "UsageRow" });
export const toolUsageRow = z.object({
  name: z.string(),
  agent: z.string(),
  calls: whole.describe("Failed ones included."),
  failedCalls: whole,
  totalMs: z.number().describe("The duration of all these calls."),
});
const agentDay = z.object({
  day: z.string(),
  agent: z.string(),
  tasks: whole.describe(
    "Tasks that the agent has answered or handed off, or that have ended otherwise while it had them. Counted from version 1.0 on, and 0 with `model`.",
  ),
  tokens: whole,
  costUsd: z.number(),
});
export const usageReport = z
  .object({
    total: usageSums,
    days: z
      .array(usageRow)
      .describe("The newest first, without the days on which nothing happened."),
    agents: z.array(usageRow).describe("The most expensive first."),
    models: z
      .array(usageRow)
      .describe(
        "The most expensive first. The row with an empty name has the usage that steps reported themselves.",
      ),
    tools: optional(z.array(toolUsageRow)).describe(
      "One for each agent and tool, those with most failures first. Absent with `model`, and if no tool was called.",
    ),
    agentDays: optional(z.array(agentDay)).describe(
      "One for each agent and day on which it has worked, the newest day first. Only if the request asks for it.",
    ),
    hours: optional(z.array(usageRow)).describe(
      "Like `days`, named by the start of each hour in ISO 8601. Only with `hourly`. Hours are recorded from version 1.1 on, and are removed before their days, so they may add up to less than `total`.",
    ),
    agentHours: optional(z.array(agentDay.omit({ day: true }).extend({ hour: time }))).describe(
      "Like `agentDays`, for each hour. Only with `hourly`.",
    ),
    incompleteUntil: optional(z.string()).describe(
      "Sums up to this day have been removed to make room.",
    ),
  })
  .meta({ id: "UsageReport" });

export const historyFilterSchema = z.strictObject({
  before: optional(count(Number.MAX_SAFE_INTEGER)).describe("Only entries before this one."),
});
export const historyEntry = z
  .object({
    n: whole.describe("From 1, without gaps."),
    at: time,
    kind: z
      .string()
      .describe(`One of ${ALL_HISTORY_KINDS.join(", ")}. Later versions may add kinds.`),
    of: z.string().describe("The coordinator, worker, version or setting."),
    detail: optional(z.string()).describe(
      "The leader's term, the version's share in percent, or the setting's value.",
    ),
  })
  .meta({ id: "HistoryEntry" });

export const logView = z
  .object({ file: z.string(), lines: z.array(z.string()).describe("The oldest first.") })
  .meta({ id: "Log" });
