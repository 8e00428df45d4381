/**
 * A call's result and the step's next intent usually leave together. As one command, they need only
 * one frame, check, plan and reply. The cluster applies them like the two commands in a row, so both
 * are safe to repeat.
 */
import type { CommandResult } from "./command-result.ts";
import type { Command } from "./commands.ts";
import type { EffectDone, EffectIntended } from "./effect-commands.ts";

export const JOINED_RESULT_LEVEL = 11;

/** `type`, the four fields that name the running step, `n`, `outcome`, `serviceMs`, `seq` and `at`. */
const PLAIN_FIELDS = 10;

/** Returns nothing unless the result is a plain one, and the same step makes the next call itself. */
export function joinResult(done: EffectDone, next: EffectIntended): EffectIntended | undefined {
  const { n, outcome, serviceMs, seq, at, reached = null } = done;
  const isPlain =
    Object.keys(done).length === PLAIN_FIELDS + (reached === null ? 0 : 1) &&
    Object.keys(outcome).length === 2 &&
    outcome.kind === "returned" &&
    serviceMs !== undefined &&
    seq !== undefined &&
    at !== undefined;
  const isCall = next.question === undefined && next.call === undefined;
  if (!isPlain || !isCall || done.fence !== next.fence) return undefined;
  return { ...next, done: [n, outcome.value, serviceMs, seq, at, reached] };
}

/** The result that the intent carries. */
export function splitResult(intent: EffectIntended): EffectDone | undefined {
  if (intent.done === undefined) return undefined;
  const { task, step, member, fence } = intent;
  const [n, value, serviceMs, seq, at, reached] = intent.done;
  const outcome = { kind: "returned", value } as const;
  const done = {
    type: "EffectDone",
    task,
    step,
    member,
    fence,
    n,
    outcome,
    serviceMs,
    seq,
    at,
  } as const;
  return reached === null ? done : { ...done, reached };
}

/** The reply to the result, from that to the joined command. */
export function replyToResult(reply: CommandResult): CommandResult {
  return reply.outcome === "ok" || reply.isDoneRecorded ? { outcome: "ok" } : reply;
}

/** Whether the command records how a call has ended. The end of its step must not overtake it. */
export function carriesResult(command: Command): command is Extract<Command, { fence: number }> {
  const { type } = command;
  return (
    type === "EffectDone" ||
    type === "ToolEnded" ||
    (type === "EffectIntended" && "done" in command)
  );
}
