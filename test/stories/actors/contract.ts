/** What the actors of the stories store, and what their agents are called. */
import { z } from "zod";
import { OPENING_BALANCE } from "./script.ts";

export const TELLER = "teller";
export const SECRETARY = "secretary";
/** The teller answers this message with an `Audit`. */
export const AUDIT = "audit";
/** The message of each error that the script has asked for. */
export const PLANNED = "a planned fault";
export const REPEAT_MS = 4_000;
/** The description of this tool is a `Request`. It tells the model whose request it has. */
export const REQUEST_TOOL = "request";

export interface Request {
  readonly task: string;
  readonly input: string;
}

/** `from` is an account or a task. */
const messageSchema = z.object({
  id: z.string(),
  from: z.string(),
  to: z.string(),
  needsApproval: z.boolean(),
});
export type SentMessage = z.infer<typeof messageSchema>;

export const accountStateSchema = z.object({
  balance: z.number().default(OPENING_BALANCE),
  reserved: z.number().default(0),
  sent: z.array(messageSchema).default([]),
  received: z.array(messageSchema).default([]),
  /** For each change of a saga: how often it was made, less how often it was undone. */
  changes: z.record(z.string(), z.number()).default({}),
  /** The version of the team that has handled each message. */
  versions: z.array(z.number()).default([]),
});
export type AccountState = z.infer<typeof accountStateSchema>;

/** The step that changes a timer, or gets its message, sends this to the diary in the same commit. */
export const entrySchema = z.object({
  /** An account or an agent. Each has one timer. */
  owner: z.string(),
  event: z.enum(["set", "repeat", "clear", "ring"]),
  /** The move that has set the timer. */
  id: z.string(),
  task: z.string(),
});
export type Entry = z.infer<typeof entrySchema>;

export interface Audit {
  readonly accounts: Readonly<Record<string, AccountState>>;
  readonly diary: readonly Entry[];
}

/** The move that has set a timer, from the input of the timer's task. */
export const readRing = (input: string): string | undefined =>
  /ring ([\w@-]+\/\d+)/.exec(input)?.[1];
