/**
 * A team with the product's rules, planner and router, but without a cluster. The caller plays the
 * agents.
 */
import { hash } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { digestOf, manifestOf, type TeamDefinition } from "@triad/agent-worker";
import { type Command, FEATURE_LEVEL, type FeedbackRequest, type NextMove } from "@triad/protocol";
import { Planner } from "../../packages/coordinator/src/leader/commit/planner.ts";
import { LiveIndex } from "../../packages/coordinator/src/leader/live/live-index.ts";
import { Load } from "../../packages/coordinator/src/leader/live/load.ts";
import { WaitingQueue } from "../../packages/coordinator/src/leader/live/waiting-queue.ts";
import { WorkerDirectory } from "../../packages/coordinator/src/leader/live/worker-directory.ts";
import { MeaningMatch } from "../../packages/coordinator/src/leader/router/meaning-match.ts";
import { Router } from "../../packages/coordinator/src/leader/router/router.ts";
import { TeamTexts } from "../../packages/coordinator/src/leader/router/team-texts.ts";
import { StateStore } from "../../packages/coordinator/src/log/disk/state-store.ts";
import { StateMachine } from "../../packages/coordinator/src/log/state-machine.ts";
import type { RoutedAgent } from "../../packages/coordinator/src/rules/routing/router.ts";
import { keys } from "../../packages/coordinator/src/rules/state/records/keys.ts";
import type { Rules } from "../../packages/coordinator/src/rules/state/rules.ts";
import type { Writes } from "../../packages/coordinator/src/rules/state/store/transaction.ts";
import { LetterMatch } from "./letters/letter-match.ts";

const sha256 = (bytes: Uint8Array): string => hash("sha256", bytes, "hex");
const NOW = 1;

export class RouterDesk implements AsyncDisposable {
  readonly #folder = mkdtempSync(join(tmpdir(), "triad-router-"));
  readonly #state = StateStore.open(this.#folder, (error) => {
    throw error;
  });
  readonly #index = new LiveIndex(
    new TeamTexts((tx) => (tx.level() < 2 ? new LetterMatch(tx) : new MeaningMatch(tx))),
  );
  readonly #router: Router;
  readonly #planner: Planner;
  #tasks = 0;

  /** @param level at feature level 1, texts are compared by their letters */
  constructor(team: TeamDefinition, level: number = FEATURE_LEVEL) {
    const index = this.#index;
    const rng = (): number => 0.5;
    this.#router = new Router({
      index,
      load: new Load(index, new WaitingQueue()),
      directory: new WorkerDirectory(),
      rng,
    });
    this.#planner = new Planner(this.#state, this.#router, sha256, rng, () => this.#rules);
    this.setLevel(level);
    this.install(team);
  }

  setLevel(level: number): void {
    this.#commit(new Map([[keys.level, { level }]]));
  }

  install(team: TeamDefinition): void {
    const manifest = manifestOf(team);
    const digest = digestOf(manifest);
    this.#propose({ type: "RegisterTeam", manifest, digest });
    this.#propose({
      type: "RegisterWorker",
      worker: "w",
      bootId: digest,
      digest,
      pid: 1,
      threads: 1,
      http: "",
    });
  }

  /** The decision for a text. It teaches nothing. @param before the conversation's last turn */
  explain(input: string, before?: { readonly text: string; readonly agent: string }): RoutedAgent {
    const lastTurn = (before && this.#embedding(before.text)) ?? null;
    const text = {
      input,
      embedding: this.#embedding(input) ?? null,
      lastTurn,
      incumbent: before?.agent ?? null,
    };
    return this.#router.explain(this.#state, undefined, text)!;
  }

  /** Opens a task, and returns the agent that got it. The next methods are about this task. */
  open(input: string, conversation: string = `c_${this.#tasks}`): string {
    this.#tasks++;
    const embedding = this.#embedding(input);
    this.#propose({
      type: "OpenTask",
      task: this.#task,
      conversation,
      requestDigest: "d",
      input,
      ...(embedding && { embedding }),
      observations: [],
      strategy: { kind: "single" },
      facts: {},
      maxTransitions: 8,
      assign: [],
    });
    return this.#state.task(this.#task)!.firstAgent!;
  }

  endStep(next: NextMove = { kind: "finish" }, output: string = ""): void {
    const { n: step, members } = this.#state.task(this.#task)!.step!;
    const place = { task: this.#task, step, member: 0, fence: members[0]!.fence };
    const usage = { tokensIn: 0, tokensOut: 0, costUsd: 0 };
    this.#propose({
      type: "StepFinished",
      ...place,
      output,
      facts: {},
      usage,
      serviceMs: 1,
      next,
      assign: [],
    });
  }

  feedback(given: FeedbackRequest): void {
    for (const command of this.#index.texts.buildFeedbackCommands(
      this.#state,
      this.#task,
      given,
      `r${this.#state.applied.index}`,
    ))
      this.#propose(command);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#state.close();
    rmSync(this.#folder, { recursive: true });
  }

  get #task(): string {
    return `t_${this.#tasks}`;
  }

  get #rules(): Rules {
    return new StateMachine(this.#state, sha256).rules;
  }

  #embedding(input: string): Uint8Array | undefined {
    return this.#index.texts.embedTask(this.#state, { input });
  }

  #propose(command: Command): void {
    const plan = this.#planner.plan(command, NOW);
    if (plan.kind !== "append") throw new Error(`${command.type}: ${JSON.stringify(plan.result)}`);
    this.#commit(this.#rules.applyEntry(this.#state, [plan.command], NOW, sha256).writes);
  }

  #commit(writes: Writes): void {
    this.#state.commit(writes, { index: this.#state.applied.index + 1, term: 1 });
    this.#index.note(writes);
  }
}
