/**
 * `triad tasks resolve`: a person decides about an effect whose outcome is unknown, and the task's
 * step continues.
 */
import { longNumberIn, longNumberProblem, parsedJson, TriadError } from "@triad/protocol/words";
import { type ClusterFlags, connectCluster } from "../connection/connect.ts";
import { parseWhole } from "../settings/values.ts";
import { EXIT } from "../terminal/exit-code.ts";
import { data, json } from "../terminal/output.ts";

export interface ResolveFlags extends ClusterFlags {
  readonly json?: boolean;
  readonly done?: string;
  readonly repeat?: boolean;
  readonly member?: string;
  readonly question?: string;
  readonly by?: string;
}

/**
 * Upper bound for effect and member numbers. The coordinator checks whether the task waits at that
 * number.
 */
const NUMBER_MAX = 999_999;

export async function runTasksResolve(
  id: string,
  place: string,
  flags: ResolveFlags,
): Promise<number> {
  const n = wholeOf("N", place, 1);
  const member = flags.member === undefined ? undefined : wholeOf("--member", flags.member, 0);
  if ((flags.done === undefined) === (flags.repeat !== true)) {
    throw new TriadError(
      "TRIAD_USAGE",
      "tasks resolve: give either --done VALUE (the result of the effect) or --repeat (to call it again)",
    );
  }
  const word =
    flags.done === undefined ? ({ repeat: true } as const) : { done: saidValue(flags.done) };
  const client = await connectCluster(flags);
  const about = {
    ...(flags.question === undefined ? {} : { questionId: flags.question }),
    ...(member === undefined ? {} : { member }),
    ...(flags.by === undefined ? {} : { by: flags.by }),
  };
  const task = await client.resolveEffect(id, n, { ...word, ...about });
  if (flags.json === true) json(task);
  else data(`${task.task}  ${task.status}`);
  return EXIT.done;
}

function wholeOf(what: string, word: string, min: number): number {
  const parsed = parseWhole(word, min, NUMBER_MAX);
  if (!parsed.ok) throw new TriadError("TRIAD_USAGE", `tasks resolve: ${what} ${parsed.problem}`);
  return parsed.value;
}

/**
 * Parsed as JSON if possible, else used as text: `--done 7`, `--done '{"paid": true}'`,
 * `--done "the blue one"`.
 */
function saidValue(word: string): unknown {
  const value = parsedJson(word);
  if (value === undefined) return word;
  const long = longNumberIn(word);
  if (long !== undefined)
    throw new TriadError("TRIAD_USAGE", `tasks resolve: ${longNumberProblem(long)}`);
  return value;
}
