/**
 * `triad tasks resolve`: a person decides about an effect whose outcome is unknown, and the task's
 * step continues.
 */
import { longNumberIn, longNumberProblem, parsedJson, TriadError } from "@triad/protocol/words";
import { connectCluster } from "../../connection/connect.ts";
import { parseIntegerInRange } from "../../settings/values.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, json, note } from "../../terminal/output.ts";
import { sendConfirmed } from "./confirmed-answer.ts";
import { type ResolveAllFlags, resolveAll } from "./resolve-all.ts";

interface ResolveFlags extends ResolveAllFlags {
  readonly done?: string;
  readonly repeat?: boolean;
  readonly failed?: boolean;
  readonly member?: string;
  readonly question?: string;
  readonly all?: boolean;
}

/**
 * Upper bound for effect and member numbers. The coordinator checks whether the task waits at that
 * number.
 */
const NUMBER_MAX = 999_999;

export async function runTasksResolve(
  id: string | undefined,
  effectNumber: string | undefined,
  flags: ResolveFlags,
): Promise<number> {
  const { done, repeat, failed } = flags;
  if ([done, repeat, failed].filter((one) => one !== undefined).length !== 1) {
    throw createUsageError(
      "give either --done VALUE (the result of the effect), --repeat (to call it again) or --failed (to give the code its error)",
    );
  }
  const decision = failed === true ? ({ failed } as const) : ({ repeat: true } as const);
  if (flags.all === true) {
    checkFlagsForAll(effectNumber, flags);
    return resolveAll(id, decision, flags);
  }

  const filter = (["undos", "agent", "match", "yes"] as const).find((name) => name in flags);
  if (filter !== undefined) throw createUsageError(`--${filter} requires --all`);
  if (id === undefined || effectNumber === undefined)
    throw createUsageError("give a task id and the number of its effect, or --all");
  const n = parseIntegerArgument("N", effectNumber, 1);
  const member =
    flags.member === undefined ? undefined : parseIntegerArgument("--member", flags.member, 0);
  const resolution = done === undefined ? decision : { done: parseValue(done) };
  const client = await connectCluster(flags);
  const questionFields = {
    ...(flags.question === undefined ? {} : { questionId: flags.question }),
    ...(member === undefined ? {} : { member }),
    ...(flags.by === undefined ? {} : { by: flags.by }),
  };
  const task = await sendConfirmed(client, {
    task: id,
    n,
    member,
    proposal: "Send this decision",
    send: ({ n: _, ...question }) =>
      client.resolveEffect(id, n, { ...resolution, ...questionFields, ...question }),
  });
  if (repeat === true && task.endedAt !== undefined)
    note("The call was not made again, because its task has ended. It is recorded as failed.");
  if (flags.json === true) json(task);
  else data(`${task.task}  ${task.status}`);
  return EXIT.done;
}

const createUsageError = (problem: string): TriadError =>
  new TriadError("TRIAD_USAGE", `tasks resolve: ${problem}`);

function checkFlagsForAll(effectNumber: string | undefined, flags: ResolveFlags): void {
  if (flags.done !== undefined)
    throw createUsageError("--done answers only one call, because each call has its own result");
  if ((effectNumber ?? flags.question ?? flags.member) !== undefined)
    throw createUsageError("--all takes no effect number, --question or --member");
  if (flags.undos === true && flags.failed === true)
    throw createUsageError("--undos requires --repeat");
}

function parseIntegerArgument(what: string, text: string, min: number): number {
  const parsed = parseIntegerInRange(text, min, NUMBER_MAX);
  if (!parsed.ok) throw createUsageError(`${what} ${parsed.problem}`);
  return parsed.value;
}

/**
 * Parsed as JSON if possible, else used as text: `--done 7`, `--done '{"paid": true}'`,
 * `--done "the blue one"`.
 */
function parseValue(text: string): unknown {
  const value = parsedJson(text);
  if (value === undefined) return text;
  const unsafeNumber = longNumberIn(text);
  if (unsafeNumber !== undefined) throw createUsageError(longNumberProblem(unsafeNumber));
  return value;
}
