/**
 * The process that `triad deploy --check` starts (deploy-check/check-process.ts). It loads the new
 * code, replays the waiting steps page by page, and sends the report to its parent.
 */
import { pathToFileURL } from "node:url";
import { loadForCheck } from "@triad/agent-worker/replay";
import { TriadClient } from "@triad/client";
import type { WaitingStepPage } from "@triad/protocol/internal";
import { messageOf, plural, TriadError, whole } from "@triad/protocol/words";
import type { CheckMessage } from "../../deploy-check/check-process.ts";
import { type CheckReport, CheckReportBuilder } from "../../deploy-check/check-report.ts";
import { apiToken } from "../../settings/configuration.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import type { Say } from "../../terminal/progress.ts";
import { resolveTriadFromHere } from "./check-team.ts";

const PROGRESS_MS = 1_000;

export async function runCheckWaitingTasks(team: string, urls: readonly string[]): Promise<number> {
  if (process.send === undefined)
    throw new TriadError("TRIAD_USAGE", "this command is internal; run `triad deploy --check`");
  const send = (message: CheckMessage): Promise<unknown> =>
    new Promise((resolve) => process.send?.(message, resolve));
  process.once("disconnect", () => process.exit(EXIT.failed));
  // As in a worker, an error that a step leaves behind must not end the other steps.
  for (const event of ["uncaughtException", "unhandledRejection"])
    process.on(event, (error) => console.error(error));

  let line = "loading the team";
  const progress = setInterval(() => void send({ kind: "progress", line }), PROGRESS_MS);
  try {
    const report = await check(team, urls, (next) => {
      line = next;
    });
    await send({ kind: "done", report });
    return EXIT.done;
  } catch (error) {
    const code = error instanceof TriadError ? error.code : "TRIAD_INTERNAL";
    await send({ kind: "failed", error: { code, message: messageOf(error) } });
    return EXIT.failed;
  } finally {
    clearInterval(progress);
  }
}

async function check(team: string, urls: readonly string[], say: Say): Promise<CheckReport> {
  const token = apiToken();
  const client = await TriadClient.connect({ urls, ...(token !== undefined && { token }) });
  resolveTriadFromHere();
  const code = await loadForCheck(pathToFileURL(team).href, (request) =>
    client.readForWaitingStep(request),
  );

  const report = new CheckReportBuilder();
  let covered = 0;
  for (let after: string | undefined = ""; after !== undefined; ) {
    const page = await readPage(client, after, "open");
    for (const forecast of await code.check(page)) report.add(forecast);
    covered += page.covered;
    after = page.next;
    // Actors and timers come after the open tasks, and the cluster does not count them.
    const tasks = `${whole(Math.min(covered, page.total))} of ${plural(page.total, "open task")}`;
    say(covered > page.total ? `${tasks}, and ${whole(covered - page.total)} other items` : tasks);
  }

  // Of a failed task, only a stop is news. A retry that fails again changes nothing.
  covered = 0;
  for (let after: string | undefined = ""; after !== undefined; ) {
    const page = await readPage(client, after, "failed");
    for (const forecast of await code.check(page))
      if (forecast.needsOperator) report.add({ ...forecast, hasFailed: true });
    covered += page.covered;
    after = page.next;
    say(`looking for failed tasks among ${plural(covered, "ended task")}`);
  }
  return report.build(code.version);
}

const readPage = (client: TriadClient, after: string, tasks: "open" | "failed") =>
  client.waitingSteps(after, tasks) as Promise<WaitingStepPage>;
