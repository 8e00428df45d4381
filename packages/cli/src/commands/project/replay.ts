/**
 * `triad replay` runs past tasks on a team in this process, and compares them with what happened.
 * It only reads from the cluster.
 */
import { Console } from "node:console";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import {
  Allowance,
  loadForReplay,
  modelsIn,
  type Replayed,
  readRecording,
  replayRecording,
  scoreChanges,
  withScores,
} from "@triad/agent-worker/replay";
import type { TriadClient } from "@triad/client";
import type { Recording } from "@triad/protocol";
import { plural, TriadError } from "@triad/protocol/words";
import { connectCluster } from "../../connection/connect.ts";
import { keep } from "../../replay/kept-test.ts";
import { planOf, type ReplayFlags, type ReplayPlan } from "../../replay/replay-flags.ts";
import { reportOf, reportText } from "../../replay/report.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, json, note } from "../../terminal/output.ts";
import { withProgress } from "../../terminal/progress.ts";
import { resolveTriadFromHere } from "../cluster/check-team.ts";
import { eachTask } from "../tasks/list.ts";

const BAR_COLUMNS = 20;

export async function runReplay(file: string | undefined, flags: ReplayFlags): Promise<number> {
  const plan = planOf(flags);
  const teamFile = resolve(file ?? "team.ts");
  const client = await connectCluster(flags);
  const { recordings, tooLarge } = await fetchRecordings(client, plan);
  // What the team prints must not mix with the report.
  globalThis.console = new Console(process.stderr);
  resolveTriadFromHere();
  const { team, ...adapters } = await loadForReplay(pathToFileURL(teamFile).href);
  // Limits what live model calls may cost, and which models they may use.
  const allowance = new Allowance(plan.budgetUsd, [
    ...recordings.flatMap(modelsIn),
    ...(flags.allowModel ?? []),
  ]);
  const setup = {
    ...adapters,
    ...plan.changes,
    allowance,
    asksAlways: flags.ask === "always",
    liveReads: flags.liveReads === true,
  };
  const replayed = await mapWithProgressBar(
    `replaying ${plural(recordings.length, "task")}`,
    recordings,
    plan.concurrency,
    async (past): Promise<Replayed> => {
      const one = await replayRecording(team, past, setup);
      return flags.keep === undefined ? withScores(team, past, one, setup) : one;
    },
  );
  if (flags.keep !== undefined)
    return saveAsTest(flags, teamFile, recordings[0] as Recording, replayed[0] as Replayed);
  const names = (team.scores ?? []).map(({ name }) => name);
  const report = reportOf(replayed, scoreChanges(names, replayed), allowance, tooLarge);
  if (flags.json === true) json(report);
  else data(reportText(report, flags.task === undefined ? plan.show : "side by side"));
  for (const problem of report.problems) note(problem);
  return report.problems.length === 0 ? EXIT.done : EXIT.failed;
}

function saveAsTest(
  { keep: name = "", json: isJson }: ReplayFlags,
  teamFile: string,
  past: Recording,
  { before }: Replayed,
): number {
  const files = keep(name, teamFile, past, before);
  if (isJson === true) json(files);
  else
    data(
      `wrote ${files.test} and ${files.recording}\nThey contain what the user wrote. Read them before you commit them.`,
    );
  return EXIT.done;
}

/** Newest first. @throws TriadError TRIAD_TASK_NOT_FOUND if there is none */
async function fetchRecordings(
  client: TriadClient,
  plan: ReplayPlan,
): Promise<{ recordings: readonly Recording[]; tooLarge: readonly string[] }> {
  const read = async (task: string): Promise<Recording> =>
    readRecording(await client.recording(task), `the answer for ${task}`);
  if (plan.task !== undefined) return { recordings: [await read(plan.task)], tooLarge: [] };
  const tasks: string[] = [];
  await eachTask(
    client,
    plan.filter,
    ({ task, calledBy }) => calledBy !== undefined || tasks.push(task) < plan.last,
  );
  if (tasks.length === 0)
    throw new TriadError(
      "TRIAD_TASK_NOT_FOUND",
      "no completed or failed task was found, so there is nothing to replay",
    );
  const tooLarge: string[] = [];
  const recordings = await mapWithProgressBar(
    `reading ${plural(tasks.length, "task")}`,
    tasks,
    2,
    (task) =>
      read(task).catch((error: unknown) => {
        const { code } = error as { readonly code?: string };
        if (code === "TRIAD_BODY_TOO_LARGE") tooLarge.push(task);
        // Retention may have removed it since it was listed.
        else if (code !== "TRIAD_TASK_NOT_FOUND") throw error;
        return undefined;
      }),
  );
  return { recordings: recordings.filter((past) => past !== undefined), tooLarge };
}

/** Works on several items at once, and keeps their order. A pipe gets a line for each tenth. */
function mapWithProgressBar<T, R>(
  title: string,
  items: readonly T[],
  concurrency: number,
  work: (item: T) => Promise<R>,
): Promise<readonly R[]> {
  return withProgress(title, async (say) => {
    const results: R[] = [];
    const queue = items.entries();
    const reportInterval = process.stderr.isTTY ? 1 : Math.max(10, Math.ceil(items.length / 10));
    let done = 0;
    const drainQueue = async (): Promise<void> => {
      for (const [i, item] of queue) {
        results[i] = await work(item);
        const filled = Math.round((BAR_COLUMNS * ++done) / items.length);
        if (done % reportInterval === 0)
          say(`${"█".repeat(filled).padEnd(BAR_COLUMNS, "░")} ${done} of ${items.length}`);
      }
    };
    await Promise.all(Array.from({ length: concurrency }, drainQueue));
    return results;
  });
}
