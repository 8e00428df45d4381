/** Reads the stories of a file. A typo must not play another story in silence. */
import { messageOf } from "@triad/protocol";
import { z } from "zod";
import { actorActionSchema } from "../actors/script.ts";
import {
  type ActionOptions,
  DISRUPTIONS,
  EDITS,
  type Job,
  listCalls,
  listJobs,
  type Message,
  type Story,
  type Traits,
} from "./story.ts";

/** The type checker requires a schema for each field. */
type Shape<Fields> = { readonly [Name in keyof Fields]-?: z.ZodType<Fields[Name]> };

const flag = z.literal(true).optional();
const count = z.number().int().nonnegative().optional();
const oneOf = <const Values extends readonly (string | number)[]>(...values: Values) =>
  z.literal(values).optional();

const traits = z.strictObject({
  kind: oneOf("workflow", "mcp", "browser"),
  approval: oneOf("anybody", "user", "staff"),
  asks: oneOf("anybody", "user", "staff", "inChat"),
  priceRises: oneOf(1, 2),
  awaitsSignal: flag,
  sleeps: flag,
  readOnly: flag,
  once: flag,
  undo: oneOf("works", "fails", "drops"),
  onDoubt: oneOf("sameKey", "ask", "repeat"),
  bank: oneOf("refuses", "declines", "drops", "dropsTwice", "hangs", "gatewayFails"),
  isSlow: flag,
  breaksAfterPaying: flag,
  ignoresKey: flag,
  catchesErrors: flag,
  wrapsErrors: flag,
  reportsErrors: flag,
  retries: flag,
  givesUp: flag,
  ignoresSignal: flag,
  notesSource: flag,
  isEdited: flag,
  edit: oneOf(...EDITS),
  isNested: flag,
  failsStep: flag,
  isLimited: flag,
  setsFacts: flag,
  notesCall: flag,
  isLong: flag,
  isPrivate: flag,
} satisfies Shape<Traits>);

const fault = oneOf("overloaded", "rateLimited", "unavailable", "cut", "empty", "fatal");
const job: z.ZodType<Job> = z.lazy(() =>
  z.strictObject({
    id: z.string(),
    rounds: z.array(
      z.strictObject({ calls: z.array(z.union([z.string(), job])), handsOff: flag, fault }),
    ),
    fault,
    isBackground: flag,
    onReport: job.optional(),
  } satisfies Shape<Job>),
);

const options = {
  at: count,
  which: count,
  saysNo: flag,
  answersTwice: flag,
  startsOver: flag,
  isForbidden: flag,
  whenBusy: oneOf("steer", "interrupt", "reject"),
  user: oneOf("bob"),
  isElsewhere: flag,
  ensemble: oneOf("first", "majority", "merge"),
  hasDeadline: flag,
  budget: count,
} satisfies Shape<ActionOptions & Omit<Message, "job">>;

const action = z.discriminatedUnion("do", [
  z.strictObject({ do: z.enum(["say", "edit"]), job, ...options }),
  z.strictObject({
    do: z.enum([
      "answer",
      "type",
      "signal",
      "cancel",
      "cancelCalled",
      "retry",
      "expire",
      "regenerate",
      "reload",
      "read",
      "disconnect",
      "switchVersion",
      "finish",
      "delete",
      ...DISRUPTIONS,
    ]),
    ...options,
  }),
]);

const story = z.strictObject({
  channel: z.enum(["tasks", "storedChat", "keptChat", "ownRoute", "completions", "responses"]),
  tools: z.record(z.string(), traits),
  actions: z.array(action),
  isGuarded: flag,
  place: oneOf("generate", "chatTool", "step", "instructed", "wrapped", "chat"),
  interrupts: flag,
  isTemporary: flag,
  shape: oneOf("onlyTexts", "withNotes", "window", "summarized"),
  hasLargeValues: flag,
  hasCanary: flag,
  repeats: oneOf("atOnce", "later"),
  actors: z.array(actorActionSchema).optional(),
} satisfies Shape<Story>);

/** The simulated model would leave such a call out, and the story would test nothing. */
function checkToolsExist({ tools, actions }: Story): void {
  for (const call of listJobs(actions).flatMap(listCalls))
    if (typeof call === "string" && !Object.hasOwn(tools, call))
      throw new Error(`it calls "${call}", which is missing in "tools"`);
}

function describeProblem(cause: unknown): string {
  if (cause instanceof z.ZodError) return z.prettifyError(cause);
  const advice = cause instanceof SyntaxError ? ". Write each story as JSON on one line" : "";
  return messageOf(cause) + advice;
}

/**
 * Returns the stories by their names, such as `line 2`. Empty lines are skipped.
 * @throws Error that names the line and the field, or if there is no story
 */
export function parseStories(text: string): ReadonlyMap<string, Story> {
  const stories = new Map<string, Story>();
  for (const [index, line] of text.split("\n").entries()) {
    if (line.trim() === "") continue;
    const name = `line ${index + 1}`;
    try {
      // Keeps the order of the fields, so that a failure prints the same line again.
      const value: Story = JSON.parse(line.trim());
      story.parse(value);
      checkToolsExist(value);
      stories.set(name, value);
    } catch (cause) {
      throw new Error(`${name} is not a story: ${describeProblem(cause)}`, { cause });
    }
  }
  if (stories.size === 0) throw new Error("the file has no story");
  return stories;
}
