/**
 * Measures what a provider's outage does to running chats:
 * `scripts/triad bench outage [--chats 500] [--seconds 300] [--status 503]`. A cluster of three
 * coordinators and two workers runs the chats. Once each has had a round, the simulated provider
 * answers every request with that status for so many seconds. Its answers take two seconds.
 * Exits with 1 if a target is missed.
 */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { TestCluster } from "@triad/testkit";
import { CLUSTER_SIZE, IS_BRIEF, MISSED } from "./shared/brief.ts";
import { cleanUpAtExit } from "./shared/clean-exit.ts";
import { exitWithHelpIfAsked } from "./shared/help.ts";
import { describeMachine } from "./shared/machine.ts";
import { progressLine } from "./shared/progress-line.ts";

exitWithHelpIfAsked(import.meta.filename);
cleanUpAtExit();
const { values } = parseArgs({
  options: {
    chats: { type: "string", default: "500" },
    seconds: { type: "string", default: "300" },
    status: { type: "string", default: "503" },
  },
});
const [chats, seconds, status] = [
  Number(values.chats),
  Number(values.seconds),
  Number(values.status),
];
if (!(chats >= 1 && (seconds > 60 || IS_BRIEF) && status >= 400 && status < 600)) {
  process.stderr.write(
    "bench outage needs a chat, more than 60 seconds, and the status of an error\n",
  );
  process.exit(2);
}

const ANSWER_MS = IS_BRIEF ? 200 : 2_000;
const MINUTE_MS = 60_000;
const SENDERS = 20;

let phase: "before" | "away" | "back" = "before";
const requestTimes: number[] = [];
const begun = new Set<string>();
const allBegun = Promise.withResolvers<void>();
/** When each chat got its first answer after the outage. */
const wentOnAt = new Map<string, number>();

const provider = createServer(async (request, response) => {
  const [chat = ""] = /chat \d+/.exec(await text(request)) ?? [];
  const page = requestTimes.push(performance.now());
  response.setHeader("content-type", "application/json");
  if (phase === "away") return void response.writeHead(status).end('{"error":{"message":"Away."}}');
  await sleep(ANSWER_MS);
  if (begun.add(chat).size === chats) allBegun.resolve();
  if (phase === "back" && !wentOnAt.has(chat)) wentOnAt.set(chat, performance.now());
  const call = {
    id: `call-${page}`,
    function: { name: "read", arguments: JSON.stringify({ page }) },
  };
  const message = phase === "back" ? { content: "Done." } : { tool_calls: [call] };
  response.end(JSON.stringify({ choices: [{ message, finish_reason: "stop" }] }));
});
await once(provider.listen(0, "127.0.0.1"), "listening");

/** The number of requests in this time, and in its busiest second. */
function countRequests(fromMs: number, toMs: number): { all: number; peak: number } {
  const times = requestTimes.filter((ms) => ms >= fromMs && ms < toMs);
  const bySecond = Map.groupBy(times, (ms) => Math.floor((ms - fromMs) / 1_000));
  return {
    all: times.length,
    peak: Math.max(0, ...[...bySecond.values()].map(({ length }) => length)),
  };
}

await using cluster = await TestCluster.start({
  ...CLUSTER_SIZE,
  team: join(import.meta.dirname, "teams", "outage.ts"),
  env: { MODEL_URL: `http://127.0.0.1:${(provider.address() as AddressInfo).port}/v1` },
});
const tasks: string[] = [];
const submitShare = async (sender: number): Promise<void> => {
  for (let n = sender; n < chats; n += SENDERS)
    tasks.push((await cluster.submit({ user: `user-${n}`, input: `This is chat ${n}.` })).task);
};
await Promise.all(Array.from({ length: SENDERS }, (_, sender) => submitShare(sender)));
await allBegun.promise;

phase = "away";
const awayAt = performance.now();
progressLine(`the provider is away for ${seconds} s`);
await sleep(seconds * 1_000);
const inFlight = (await cluster.view()).workers.reduce((sum, worker) => sum + worker.inFlight, 0);
phase = "back";
const backAt = performance.now();
let failed = 0;
for (const task of tasks) if ((await cluster.outcome(task)).status !== "completed") failed++;
provider.close().closeAllConnections();

const away = countRequests(awayAt + MINUTE_MS, backAt);
const returnSeconds = (Math.max(...wentOnAt.values()) - backAt) / 1_000;
const rows = [
  ["", "target", "measured"],
  ["---", "---", "---"],
  [`failed tasks, of ${chats}`, "0", failed],
  ["requests in the first minute", "", countRequests(awayAt, awayAt + MINUTE_MS).all],
  [
    "requests a second after it: mean, and most",
    "below 5",
    `${(away.all / (seconds - 60)).toFixed(1)}, ${away.peak}`,
  ],
  ["steps on workers at the end of the outage", "", inFlight],
  ["seconds from the return until all chats have an answer", "60", returnSeconds.toFixed(0)],
  [
    "most requests in a second after the return",
    "",
    countRequests(backAt, Number.POSITIVE_INFINITY).peak,
  ],
];
process.stdout.write(`${JSON.stringify(describeMachine())}\n`);
for (const row of rows) process.stdout.write(`| ${row.join(" | ")} |\n`);
process.exitCode = failed === 0 && away.peak < 5 && returnSeconds <= 60 ? 0 : MISSED;
