/**
 * Measures what a large team costs: its manifest, its registration on one coordinator, and the
 * leader's decisions with 1,000 running tasks, for each way to choose a step's agent. Runs in one
 * process and thread without a network. Results are medians of processor time, so they are also
 * valid on a busy machine.
 *
 *     scripts/triad bench large-team [AGENTS…]
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { deflateRawSync } from "node:zlib";
import { Planner } from "../packages/coordinator/src/leader/commit/planner.ts";
import { LiveIndex } from "../packages/coordinator/src/leader/live/live-index.ts";
import { Load } from "../packages/coordinator/src/leader/live/load.ts";
import { WaitingQueue } from "../packages/coordinator/src/leader/live/waiting-queue.ts";
import { WorkerDirectory } from "../packages/coordinator/src/leader/live/worker-directory.ts";
import { Router } from "../packages/coordinator/src/leader/router/router.ts";
import { StateStore } from "../packages/coordinator/src/log/disk/state-store.ts";
import { applyEntry } from "../packages/coordinator/src/rules/state/apply.ts";
import { keys } from "../packages/coordinator/src/rules/state/records/keys.ts";
import { Checkpoints } from "../packages/coordinator/src/rules/state/store/checkpoint.ts";
import { hashManifest } from "../packages/coordinator/src/rules/state/team/registry.ts";
import { sha256 } from "../packages/coordinator/src/sha256.ts";
import {
  type Command,
  embedText,
  encodeCanonical,
  FEATURE_LEVEL,
  quantiseRouting,
  ROUTING_DIM,
  type StepFinished,
  type TeamManifest,
} from "../packages/protocol/src/index.ts";
import { IS_BRIEF } from "./shared/brief.ts";
import { exitWithHelpIfAsked } from "./shared/help.ts";

exitWithHelpIfAsked(import.meta.filename);

const sizes = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [100, 1_000, 10_000];
const UNDER_WAY = IS_BRIEF ? 10 : 1_000;
const DECISIONS = IS_BRIEF ? 5 : 500;
/** Leaves out the first decisions, while code is compiled and caches are filled. */
const WARM = IS_BRIEF ? 1 : 100;
const WORDS =
  "train hotel taxi museum dinner church north south cheap quiet early late two five people parking star pool garden river".split(
    " ",
  );
const sentence = (n: number): string =>
  [n, n * 7, n * 13, n * 29, n * 31]
    .map((x, i) => `${WORDS[(x + i) % WORDS.length]}${Math.floor(x / 97) % 50}`)
    .join(" ");

/** Every agent can `work`, one in a hundred knows each subject, and one in ten has an example. */
function manifestWith(agents: number): TeamManifest {
  const names = Array.from({ length: agents }, (_, n) => `agent-${n}`);
  return {
    name: "large",
    skills: ["work", ...Array.from({ length: 100 }, (_, n) => `subject-${n}`)],
    negotiation: { alpha: "auto", lambda: 1, beta: 0.2, weights: "uniform", stepPolicy: "reject" },
    agents: names.map((name, n) => ({
      name,
      prompt: {
        template: `You are ${name} and know subject ${n % 100}.\nFacts: {{facts:json}}\n{{input:text:required}}`,
        version: 1,
      },
      capabilities: { work: 0.9, [`subject-${n % 100}`]: 0.8 },
      examples: n % 10 === 0 ? [sentence(n)] : [],
      timeoutMs: 60_000,
      retry: { attempts: 3, backoffMs: 200 },
      concurrency: 16,
      view: { textTokens: 128, factTokens: 512 },
      price: { inputUsdPerMillion: 0, outputUsdPerMillion: 0 },
    })),
    idf: new Uint8Array(0),
    prototypes: Object.fromEntries(
      names.flatMap((name, n) =>
        n % 10 === 0 ? [[name, [quantiseRouting(embedText(sentence(n), ROUTING_DIM))]]] : [],
      ),
    ),
  };
}

/**
 * The processor time of this thread in milliseconds. Other work on the machine does not affect it.
 */
function used(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}

async function measure(agents: number): Promise<Record<string, string>> {
  const folder = mkdtempSync(join(tmpdir(), "triad bench "));
  const state = StateStore.open(folder, (error) => {
    throw error;
  });
  state.commit(new Map([[keys.level, { level: FEATURE_LEVEL }]]), { index: 1, term: 1 });
  const checkpoints = new Checkpoints(state, sha256);
  const index = LiveIndex.of(state);
  const load = new Load(index, new WaitingQueue());
  const planner = new Planner(
    state,
    new Router({ index, load, directory: new WorkerDirectory(), rng: Math.random }),
    sha256,
    Math.random,
  );
  const apply = (commands: readonly Command[]): void => {
    const applied = applyEntry(state, commands, Date.now(), sha256);
    const refused = applied.results.find(({ outcome }) => outcome !== "ok");
    if (refused !== undefined) throw new Error(JSON.stringify(refused));
    state.commit(applied.writes, { index: state.applied.index + 1, term: 1 });
    index.note(applied.writes);
    checkpoints.applied(commands.length);
  };
  const planned = (command: Command): Command => {
    const plan = planner.plan(command, Date.now());
    if (plan.kind !== "append") throw new Error(`${command.type}: ${JSON.stringify(plan.result)}`);
    return plan.command;
  };
  const open = (n: number, more: object): Command => ({
    type: "OpenTask",
    task: `t_${n}`,
    conversation: `c_${n}`,
    requestDigest: "d",
    input: "hello",
    observations: [],
    strategy: { kind: "single" },
    facts: {},
    maxTransitions: 10_000,
    assign: [],
    ...more,
  });

  const manifest = manifestWith(agents);
  const bytes = encodeCanonical(manifest as never);
  const digest = hashManifest(manifest, sha256);
  const registering = used();
  apply([{ type: "RegisterTeam", manifest, digest }]);
  const registeredMs = used() - registering;
  for (const worker of ["w1", "w2"])
    apply([{ type: "RegisterWorker", worker, bootId: "b", digest, pid: 1, threads: 2, http: "" }]);
  await new Promise((resolve) => setTimeout(resolve, 300));
  for (let n = 0; n < UNDER_WAY; n++) apply([planned(open(n, { requires: { work: 1 } }))]);

  const timed = (make: (n: number) => Command): string => {
    const commands = Array.from({ length: DECISIONS }, (_, n) => make(n));
    for (const command of commands.slice(0, WARM)) planned(command);
    const started = used();
    for (const command of commands.slice(WARM)) planned(command);
    return ((used() - started) / (DECISIONS - WARM)).toFixed(3);
  };
  /**
   * Plans, applies, hashes and stores hand-offs, one entry each: all work of the leader's thread
   * except messages.
   */
  const steps = (): string => {
    let started = 0;
    for (let n = 0; n < UNDER_WAY; n++) {
      if (n === WARM) started = used();
      apply([planned(finish(n, { kind: "handoff", to: `agent-${(n * 7) % agents}` }))]);
    }
    return ((used() - started) / (UNDER_WAY - WARM)).toFixed(3);
  };
  const finish = (n: number, next: StepFinished["next"]): Command => {
    const member = index.workingTasks().get(`t_${n}`)!.step!.members[0]!;
    return {
      type: "StepFinished",
      task: `t_${n}`,
      step: 1,
      member: 0,
      fence: member.fence,
      output: "",
      facts: {},
      usage: { tokensIn: 0, tokensOut: 0, costUsd: 0 },
      serviceMs: 1,
      next,
      assign: [],
    };
  };
  const firstText = (): string => {
    const started = used();
    planned(open(1e6, { embedding: index.texts.embedTask(state, { input: "hello" }) }));
    return (used() - started).toFixed(0);
  };
  const row = {
    agents: String(agents),
    manifestKiB: (bytes.length / 1024).toFixed(0),
    deflatedKiB: (deflateRawSync(bytes).length / 1024).toFixed(0),
    registerMs: registeredMs.toFixed(0),
    openBySkill: timed((n) => open(1e6 + n, { requires: { work: 1 } })),
    openByRareSkill: timed((n) => open(1e6 + n, { requires: { [`subject-${n % 100}`]: 1 } })),
    firstTextMs: firstText(),
    openByText: timed((n) =>
      open(1e6 + n, { embedding: index.texts.embedTask(state, { input: sentence(n * 10) }) }),
    ),
    handoffNamed: timed((n) => finish(n, { kind: "handoff", to: `agent-${agents - 1}` })),
    handoffBySkill: timed((n) => finish(n, { kind: "handoff", requires: { work: 1 } })),
    wholeStep: steps(),
  };
  await state.close();
  rmSync(folder, { recursive: true });
  return row;
}

console.log("a decision: processor ms of the leader's plan, mean, with 1,000 tasks under way");
const rows = [];
for (const size of sizes) rows.push(await measure(size));
console.table(rows);
