/**
 * The solver's demo. A real cluster learns from one half of the questions which agent is good at
 * what, then answers the other half. It stops everything it started, also after an error or Ctrl-C.
 */
import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { TriadClient } from "@triad/client";
import { DemoCluster } from "../../shared/demo-cluster.ts";
import { runCommand, sayKept } from "../../shared/demo-command.ts";
import { Progress } from "../../shared/progress.ts";
import { UsageError } from "../../shared/usage-error.ts";
import { type Answerer, answerersFor, WITHOUT_VARIABLE } from "../team/answerers.ts";
import { findQuestions, type Halves, type QuestionSource } from "../team/data/source.ts";
import type { Question } from "../team/questions/question.ts";
import { readKind } from "../team/questions/read-kind.ts";
import { type Answered, Asker, inLanes } from "./ask.ts";
import { parseFlags, SOLVER_HELP, type SolverFlags } from "./flags.ts";
import { interleaved, teachBy } from "./lesson.ts";
import { type ClusterAnswers, type RunResult, summariseKinds, summariseSets } from "./score-run.ts";
import { printSummary, type SolverSummary } from "./summary.ts";

/**
 * How long to repeat requests while there is no leader, so that a short problem does not end a run
 * of many minutes.
 */
const REPEAT_MS = 300_000;

function prepare(flags: SolverFlags): (folder: string) => Promise<number> {
  const env = {
    ...(flags.data === undefined ? {} : { TRIAD_DATA_DIR: resolve(flags.data) }),
    ...(flags.without.length === 0 ? {} : { [WITHOUT_VARIABLE]: flags.without.join(",") }),
  };
  // Both throw if the data or a named agent does not exist.
  const source = findQuestions({ ...process.env, ...env });
  const answerers = chosenAnswerers(source, flags);
  return (folder) => runDemo(flags, source, answerers, folder, env);
}

function chosenAnswerers(source: QuestionSource, flags: SolverFlags): readonly Answerer[] {
  if (source.kind === "own") {
    if (flags.data !== undefined)
      throw new UsageError(`--data: neither bbh nor gsm8k_recorded is in ${flags.data}`);
    process.stderr.write(
      "no recordings of bbh or gsm8k in TRIAD_DATA_DIR or ../shared/data: using the project's own questions\n",
    );
  }
  const known = new Set(answerersFor(source).map(({ name }) => name));
  const unknown = flags.without.filter((name) => !known.has(name));
  if (unknown.length > 0)
    throw new UsageError(
      `--without: no agent is named ${unknown.join(", ")}; the agents are ${[...known].join(", ")}`,
    );
  return answerersFor(source, new Set(flags.without));
}

async function runDemo(
  flags: SolverFlags,
  source: QuestionSource,
  answerers: readonly Answerer[],
  folder: string,
  env: Readonly<Record<string, string>>,
): Promise<number> {
  const halves = {
    learn: interleaved(source.halves.learn).slice(0, flags.limit),
    use: interleaved(source.halves.use).slice(0, flags.limit),
  };
  process.stderr.write(
    `data: ${source.name}; ${halves.learn.length} questions to learn from, ${halves.use.length} to use\n`,
  );
  const cluster = await DemoCluster.up("solver", folder, env);
  const client = await TriadClient.connect({
    urls: cluster.info.http,
    retryMs: REPEAT_MS,
    unreachableMs: REPEAT_MS,
  });
  const summary = await measure(flags, source.name, halves, answerers, client);
  await client.close();
  if (flags.keep) sayKept(cluster);
  printSummary(summary);
  if (flags.json !== undefined)
    writeFileSync(flags.json, `${JSON.stringify(summary, undefined, 2)}\n`);
  return 0;
}

async function measure(
  flags: SolverFlags,
  data: string,
  halves: Halves,
  answerers: readonly Answerer[],
  client: TriadClient,
): Promise<SolverSummary> {
  const startMs = performance.now();
  const asker = new Asker(client);
  const progress = new Progress(halves.learn.length + 3 * halves.use.length, "questions");
  const step = (): void => progress.step();
  const failed: Record<string, number> = {};
  /** Asks all questions of the second half in one way. Returns those that were answered. */
  const askAll = async (
    word: string,
    ask: (question: Question) => Promise<Answered | undefined>,
  ): Promise<readonly Answered[]> => {
    progress.live(word);
    const answered: Answered[] = [];
    await inLanes(halves.use, flags.concurrency, async (question) => {
      const answer = await ask(question);
      if (answer?.task.status === "completed") answered.push(answer);
      else count(failed, answer?.task.error?.code ?? "kind not read");
      step();
    });
    return answered;
  };
  try {
    progress.live("learning");
    const { learn, concurrency } = flags;
    const looks = await teachBy(halves.learn, {
      client,
      asker,
      answerers,
      learn,
      concurrency,
      onQuestion: step,
    });
    const agents = await client.agents();
    const vote = (aggregate: "weighted" | "majority") => async (question: Question) => {
      const kind = readKind(question.text);
      return kind === undefined
        ? undefined
        : asker.ensemble(question, kind, ableAt(answerers, kind), aggregate);
    };
    const routed = await askAll("routed", (question) => asker.routed(question));
    const weighted = await askAll("weighted vote", vote("weighted"));
    const majority = await askAll("majority", vote("majority"));
    const run: RunResult = {
      halves,
      answerers,
      answers: answersOf(routed, weighted, majority),
      looks,
      agents,
    };
    return {
      data,
      learn: flags.learn,
      without: flags.without,
      tasks: asker.asked,
      failed,
      sets: summariseSets(run),
      kinds: summariseKinds(run),
      wallSeconds: (performance.now() - startMs) / 1_000,
    };
  } finally {
    progress.finish();
  }
}

function answersOf(
  routed: readonly Answered[],
  weighted: readonly Answered[],
  majority: readonly Answered[],
): ClusterAnswers {
  const said = (answered: readonly Answered[]): ReadonlyMap<string, string> =>
    new Map(answered.map(({ question, task }) => [question.id, task.output ?? ""]));
  const routedTo = new Map(
    routed.map(({ question, task }) => [question.id, task.steps.at(-1)?.agent ?? "nobody"]),
  );
  return { routed: said(routed), weighted: said(weighted), majority: said(majority), routedTo };
}

const ableAt = (answerers: readonly Answerer[], kind: string): number =>
  answerers.filter(({ kinds }) => (kinds as readonly string[]).includes(kind)).length;

function count(counts: Record<string, number>, code: string): void {
  counts[code] = (counts[code] ?? 0) + 1;
}

await runCommand({ help: SOLVER_HELP, parse: parseFlags, prepare });
