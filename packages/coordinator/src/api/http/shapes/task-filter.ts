/** The query of the list of tasks. */
import {
  FAILED_CALL_FILTER,
  isToken,
  limits,
  REFUSALS,
  TASK_STATUSES,
  type TaskStatus,
} from "@triad/protocol";
import { z } from "zod";
import { tokenRule } from "../request-rules.ts";
import { labelsSchema } from "./requests.ts";

/** Rows per page. */
const PAGE_MAX = 200;
const PAGE_DEFAULT = 50;
/** Length of the search text. */
const SEARCH_LENGTH_MAX = 200;
/** The longest cursor: the part of the list, a time and an id. */
const CURSOR_LENGTH_MAX = 160;

const statusList = z
  .string()
  .meta({
    pattern: `^(?:${TASK_STATUSES.join("|")})(?:,(?:${TASK_STATUSES.join("|")}))*$`,
    description: `One or more of ${TASK_STATUSES.join(", ")}, separated by commas. \`running\` also finds queued tasks.`,
  })
  .transform((text, context): readonly TaskStatus[] => {
    const words = text.split(",");
    const unknown = words.find((word) => !(TASK_STATUSES as readonly string[]).includes(word));
    if (unknown === undefined) return words as TaskStatus[];
    context.addIssue(`"${unknown.slice(0, 40)}" is not a status; use ${TASK_STATUSES.join(", ")}`);
    return z.NEVER;
  });
export const moment = z
  .string()
  .refine(
    (text) => /^\d{4}-\d\d-\d\d/.test(text) && !Number.isNaN(Date.parse(text)),
    "must be a time such as 2026-01-31T12:00:00Z",
  )
  .meta({ pattern: "^\\d{4}-\\d\\d-\\d\\d" })
  .transform((text) => Date.parse(text));
const amount = z
  .string()
  .regex(/^\d{1,16}(?:\.\d{1,20})?$/, "must be a number of 0 or more")
  .meta({ examples: ["0.5"] })
  .transform(Number);

const bound = z
  .string()
  .regex(/^(?:0?\.\d{1,16}|0|1|1\.0+)$/, "must be a number from 0 to 1")
  .transform(Number);
const pageLength = z
  .string()
  .regex(/^[1-9]\d{0,2}$/, `must be a whole number from 1 to ${PAGE_MAX}`)
  .transform(Number)
  .refine((value) => value <= PAGE_MAX, `must be at most ${PAGE_MAX}`)
  .default(PAGE_DEFAULT)
  .describe(`Rows per page, at most ${PAGE_MAX}.`);

/** GET /v1/tasks. Each field narrows the list. */
export const taskFilter = z.strictObject({
  status: z.exactOptional(statusList),
  statusOf: z
    .exactOptional(z.enum(["task", "run"]))
    .describe(
      "With `run`, `status` treats a task with `waitsForPerson` as `waiting`, also if only its subagent asks. Default: `task`.",
    ),
  agent: z
    .exactOptional(
      z
        .string()
        .refine(isToken, "is not a valid agent name")
        .meta(tokenRule(limits.NAME_LENGTH_MAX)),
    )
    .describe("Name of the task's first or last agent."),
  q: z
    .exactOptional(z.string().max(SEARCH_LENGTH_MAX))
    .describe(
      "Words in the input, the answer, the error, failed calls, the user, open questions or the latest facts, or a part of the id of the task, its conversation or its stored chat. Case and accents do not count.",
    ),
  refusal: z
    .exactOptional(z.enum([...REFUSALS, "any"]))
    .describe(
      "A guardrail refused the message (`input`), the answer (`output`), or either (`any`).",
    ),
  failedCall: z
    .exactOptional(
      z
        .string()
        .max(SEARCH_LENGTH_MAX)
        .regex(FAILED_CALL_FILTER, "must be any, tool, model, tool:NAME or model:NAME")
        .meta({ examples: ["tool:findOrder"] }),
    )
    .describe(
      "A call has failed in it: `any`, `tool`, `model`, `tool:NAME` or `model:NAME`. `agent` is then the agent that made the call.",
    ),
  score: z
    .exactOptional(
      z
        .string()
        .refine(isToken, "is not the name of a score")
        .meta(tokenRule(limits.NAME_LENGTH_MAX)),
    )
    .describe("It has this score. Default with `below` or `above`: `quality`, its latest rating."),
  below: z.exactOptional(bound).describe("The score is below this."),
  above: z.exactOptional(bound).describe("The score is above this."),
  variant: z
    .exactOptional(z.string().max(limits.NAME_LENGTH_MAX))
    .describe("One of its agents had this variant."),
  costUsdMin: z.exactOptional(amount).describe("It has cost at least this, with its subagents."),
  durationMsMin: z
    .exactOptional(amount)
    .describe("It has ended, and has taken at least this long, with its waits."),
  from: z.exactOptional(moment).describe("Opened at this time or later, ISO 8601."),
  to: z.exactOptional(moment).describe("Opened at this time or earlier, ISO 8601."),
  ...labelsSchema.shape,
  space: z
    .exactOptional(z.string().max(limits.SPACE_LENGTH_MAX))
    .describe("Only what is in this tenant."),
  subagents: z
    .exactOptional(z.enum(["true", "false"]))
    .describe("`false` leaves out the tasks that agents have called. Default: `true`."),
  oldChats: z
    .exactOptional(z.enum(["true", "false"]))
    .describe(
      "`false` leaves out the messages of stored chats that are older than the retention of tasks. Default: `true`.",
    ),
  limit: pageLength,
  after: z
    .exactOptional(z.string().max(CURSOR_LENGTH_MAX))
    .describe("Value of `next` from the previous page."),
});
