/**
 * Opens stored data with any release, and checks that everything is still there and can continue:
 *
 *     CHECKOUT/node_modules/.bin/node check.ts CHECKOUT ARCHIVE.tar.zst [--http PORT]
 *
 * The expected answers are in a file beside the archive. First no worker runs, and every
 * coordinator must give the stored answers. Then workers start, and all open work must end as it
 * did for the release that stored it. Recorded calls must not be made again.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { type Answers, answersOf, differences, settledAnswer } from "./lib/answers.ts";
import { unpack } from "./lib/archive.ts";
import { BATCH_AGENT } from "./lib/batch.ts";
import {
  type Any,
  ask,
  Cluster,
  end,
  endAtSignal,
  freePorts,
  severalAtOnce,
  until,
} from "./lib/cluster.ts";
import { goOn, ledgerOf } from "./lib/go-on.ts";
import { AS_STORED, type Golden, type LedgerLine } from "./lib/golden.ts";
import { prepareFolder } from "./lib/run-folder.ts";

/** Number of differences to show per answer. */
const SHOWN_MAX = 3;

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { http: { type: "string" } },
});
const [checkout, archive] = positionals;
if (checkout === undefined || archive === undefined)
  throw new Error("usage: check.ts CHECKOUT ARCHIVE.tar.zst [--http PORT]");
const golden = JSON.parse(
  readFileSync(archive.replace(/\.tar\.zst$/, ".answers.json"), "utf8"),
) as Golden;
const folder = mkdtempSync(join(tmpdir(), "golden-check-"));
const options = prepareFolder(
  resolve(checkout),
  folder,
  "later",
  Number(values.http ?? (await freePorts(3))),
);
const outside = join(folder, "outside");
endAtSignal(options);

let passed = 0;
let failed = 0;
function judge(what: string, problems: readonly string[]): void {
  if (problems.length === 0) passed++;
  else {
    failed++;
    const more = problems.length > SHOWN_MAX ? ` (and ${problems.length - SHOWN_MAX} more)` : "";
    console.log(`FAILED ${what}: ${problems.slice(0, SHOWN_MAX).join("; ")}${more}`);
  }
}
const same = (what: string, was: unknown, is: unknown): void => judge(what, differences(was, is));

try {
  unpack(archive, folder);
  await check();
} catch (error) {
  judge("the check comes to its end", [error instanceof Error ? error.message : String(error)]);
} finally {
  await end(options);
  rmSync(folder, { recursive: true, force: true });
}
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;

async function check(): Promise<void> {
  let cluster = await Cluster.up({ ...options, workers: 0 });
  const still = golden.requests.filter(({ task }) => !golden.moving.includes(task));
  await everywhere(cluster, "stored", async (url) => {
    compare(golden.stored, await answersOf(url, still), url);
  });
  await checkTrees(cluster, still);
  await sayAgain(cluster);

  judge("every line of a batch has one task and one result", await goOn(cluster, options, golden));
  await everywhere(cluster, "settled", async (url) => {
    compare(golden.settled, await answersOf(url, golden.requests), url, settledAnswer);
  });
  checkLedger(ledgerOf(outside));
  await oneState(cluster);

  // Everything that this release has written must be there too after another start.
  const further = await goFurther(cluster);
  await cluster.down();
  cluster = await Cluster.up({ ...options, workers: 0 });
  await everywhere(cluster, "opened once more", async (url) => {
    for (const [path, answer] of Object.entries(further))
      same(`${path} after another start`, answer, (await ask(url, "GET", path)).json);
  });
  await oneState(cluster);
}

/**
 * Runs a check at every coordinator. One that does not answer counts as one failure, with the last
 * error in its log.
 */
async function everywhere(
  cluster: Cluster,
  what: string,
  look: (url: string) => Promise<void>,
): Promise<void> {
  const looks = cluster.urls.map((url, i) =>
    look(url).catch((error: unknown) =>
      judge(`${what}: c${i + 1} answers`, [String(error), lastError(`c${i + 1}`)]),
    ),
  );
  await Promise.all(looks);
}

function lastError(id: string): string {
  const file = join(folder, "data", "logs", `${id}.log`);
  const log = existsSync(file) ? readFileSync(file, "utf8") : "";
  return log.split("\n").findLast((line) => line.startsWith("error ")) ?? "its log names no error";
}

function compare(
  was: Answers,
  is: Answers,
  url: string,
  form = (_path: string, answer: unknown): unknown => answer,
): void {
  for (const [path, answer] of Object.entries(was)) {
    const what = golden.requests.find(({ task }) => path.includes(task))?.what ?? "all";
    const found =
      answer === AS_STORED
        ? differences(golden.stored[path], is[path])
        : differences(answer, form(path, is[path]));
    judge(`${path} at ${url} (${what})`, found);
  }
  const broken = Object.entries<Any>(is).filter(
    ([path, answer]) => path.includes("verify=true") && answer.verified !== true,
  );
  judge(
    `every chain verifies at ${url}`,
    broken.map(([path]) => path),
  );
}

/**
 * Repeats earlier requests. An equal request must return the same task and have no other effect; a
 * different one with the same key must be refused.
 */
async function sayAgain(cluster: Cluster): Promise<void> {
  await severalAtOnce(golden.requests, async ({ what, body, task, conversation }, i) => {
    if (body.idempotencyKey === undefined) return;
    const url = cluster.urls[i % cluster.urls.length]!;
    const again = await ask(url, "POST", "/v1/tasks", body);
    same(
      `the same request gives the same task (${what})`,
      { status: 202, json: { task, conversation } },
      again,
    );
    const other = await ask(url, "POST", "/v1/tasks", { ...body, input: `${body["input"]} ` });
    const refusal = { status: 409, json: { error: { code: "TRIAD_IDEMPOTENCY_CONFLICT" } } };
    same(`its key with another request is refused (${what})`, refusal, other);
  });
  for (const { task, body } of golden.feedback)
    if (body.idempotencyKey !== undefined) await cluster.post(`/v1/tasks/${task}/feedback`, body);
  const agents = await answersOf(cluster.urls[0]!, []);
  same(
    "feedback that is said again teaches nothing",
    golden.stored["/v1/agents"],
    agents["/v1/agents"],
  );
}

/** A stored task has a tree with each agent that has worked on it. */
async function checkTrees(cluster: Cluster, requests: Golden["requests"]): Promise<void> {
  const problems: string[] = [];
  for (const { task } of requests) {
    const { steps } = (golden.stored[`/v1/tasks/${task}`] ?? {}) as { steps?: { agent: string }[] };
    if (steps === undefined) continue;
    const { rows }: { rows: { name: string }[] } = await cluster.get(`/v1/tasks/${task}/tree`);
    for (const { agent } of steps)
      if (!rows.some(({ name }) => name === agent)) problems.push(`${task} lacks ${agent}`);
  }
  judge("each stored task has its tree", problems);
}

function checkLedger(later: readonly LedgerLine[]): void {
  const recorded = new Set(
    golden.ledger.first.flatMap(({ key, effect }) =>
      key === undefined || effect === "pay-sameKey" ? [] : [key],
    ),
  );
  judge(
    "no effect that was recorded is called again",
    later.filter(({ key = "" }) => recorded.has(key)).map((line) => JSON.stringify(line)),
  );
  // The very last entries may or may not be kept, depending on the first leader. So their work may
  // be done again.
  const isSure = ({ task, agent }: LedgerLine): boolean =>
    !golden.moving.includes(task) && agent !== BATCH_AGENT;
  const text = (lines: readonly LedgerLine[]): readonly string[] =>
    lines
      .filter(isSure)
      .map((line) => JSON.stringify(line))
      .toSorted();
  same(
    "steps begin and effects are called as they were by the release that stored them",
    text(golden.ledger.later),
    text(later),
  );
}

/**
 * Checks that all coordinators have the same state, although different releases applied its
 * entries.
 */
async function oneState(cluster: Cluster): Promise<void> {
  await until("all coordinators have the same state at the same entry", async () => {
    const own = await Promise.all(
      cluster.urls.map(async (url, i) =>
        (await ask(url, "GET", "/v1/cluster")).json.coordinators.find(
          ({ id }: Any) => id === `c${i + 1}`,
        ),
      ),
    );
    return (
      new Set(own.map(({ appliedIndex, stateHash }) => `${appliedIndex} ${stateHash}`)).size === 1
    );
  });
  const diverged = ["c1", "c2", "c3"].filter((id) =>
    existsSync(join(folder, "data", id, "diverged.json")),
  );
  judge("no coordinator's state differs from the others'", diverged);
}

/** Runs a new task in every old conversation, which must still know its facts. */
async function goFurther(cluster: Cluster): Promise<Answers> {
  const answers: Record<string, unknown> = {};
  for (const conversation of new Set(golden.requests.map((request) => request.conversation))) {
    const path = `/v1/conversations/${conversation}?verify=true`;
    const before = await cluster.get(path);
    const body = {
      conversation,
      input: JSON.stringify([{ says: "further", facts: { further: true } }]),
      requires: { doing: 1 },
    };
    const { task } = await cluster.post("/v1/tasks", body);
    const ended = await cluster.get(`/v1/tasks/${task}?wait=30s`);
    answers[path] = await cluster.get(path);
    answers[`/v1/tasks/${task}`] = ended;
    same(`${conversation} goes on`, { status: "completed", output: "further" }, ended);
    same(
      `${conversation} keeps its facts`,
      { facts: { ...before.facts, further: true }, verified: true },
      answers[path],
    );
  }
  return answers;
}
