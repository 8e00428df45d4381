/** Starts a step again and again with the same journal, as after lost workers, failed attempts and answers. */
import type { Dispatch, StoredBody } from "@triad/protocol";
import pino from "pino";
import { type AgentConfig, defineAgent, defineTeam } from "../../src/index.ts";
import { watchTransientValues } from "../../src/services/effects/transient-values.ts";
import type { Model, ModelAnswer, ModelRequest } from "../../src/services/model.ts";
import type { Clock, EffectRecorder, StepOutcome } from "../../src/services/ports.ts";
import { ConversationMemory } from "../../src/services/steps/conversation-memory.ts";
import { StepRunner } from "../../src/services/steps/step-runner.ts";
import { TrialJournal } from "../../src/testing/trial-journal.ts";
import { dispatchOf, NO_SDK, sha256 } from "./make.ts";

const CLOCK: Clock = {
  monotonicMs: () => performance.now(),
  schedule: (ms, run) => {
    const timer = setTimeout(run, ms);
    return () => clearTimeout(timer);
  },
  random: () => 0.5,
};

export interface Start {
  readonly outcome: Promise<StepOutcome>;
  abort(): void;
}

export class StepStarts {
  readonly journal: TrialJournal = new TrialJournal({ effects: [], openEffects: [] });
  readonly requests: ModelRequest[] = [];
  readonly logged: string[] = [];
  /** Values that are stored in chunks. */
  readonly stored = new Map<string, string>();
  /** Sits between the step and its journal. A test can replace it to lose commands. */
  recorder: EffectRecorder = this.journal;
  answer: (request: ModelRequest) => string | ModelAnswer | Promise<string> = () => "answer";
  step: AgentConfig["step"];
  timeoutMs = 60_000;
  template = "{{input:text}}";
  /** Version of the code. Without one, the code may have been edited between two starts. */
  version: string | undefined;
  private attempt = 1;
  private fence = 0;

  constructor(step: AgentConfig["step"]) {
    watchTransientValues();
    this.step = step;
  }

  /** Starts the step with everything that is journaled so far. */
  begin(more: Partial<Dispatch> = {}): Start {
    const { attempt, timeoutMs, step, recorder, template } = this;
    const fence = ++this.fence;
    const ended = Promise.withResolvers<StepOutcome>();
    const agent = defineAgent({ name: "a", prompt: { template, version: 1 }, model: "fake:m", timeoutMs, step });
    const readBody = async ({ ref }: StoredBody): Promise<string> => this.stored.get(ref) ?? Promise.reject(new Error("not stored"));
    const runner = new StepRunner(
      defineTeam({ name: "t", agents: [agent] }),
      CLOCK,
      {
        memory: new ConversationMemory({ read: () => Promise.reject(new Error("nobody was to be asked")), readBody }, sha256),
        effects: recorder,
        log: pino({}, { write: (line) => void this.logged.push(line) }),
        nowMs: CLOCK.monotonicMs,
        model: async () => this.model,
        sdk: NO_SDK,
        emit: () => undefined,
        modelCalled: () => undefined,
        ...(this.version === undefined ? {} : { version: this.version }),
      },
      { started: () => undefined, ended: (_fence, outcome) => ended.resolve(outcome) },
    );
    this.journal.begin(fence, attempt);
    const { effects, openEffects } = this.journal;
    runner.run(dispatchOf(fence, "a", "in", { task: "t", attempt, start: fence, effects, openEffects, ...more }));
    return { outcome: ended.promise, abort: () => runner.abort(fence) };
  }

  /** Runs one start. After a failure, the next one is another attempt, as on a cluster. */
  async start(more: Partial<Dispatch> = {}): Promise<StepOutcome> {
    const outcome = await this.begin(more).outcome;
    this.settle(outcome);
    return outcome;
  }

  /** Tells the journal how the start ended, as the cluster would. */
  settle(outcome: StepOutcome): void {
    if (outcome.kind === "waits") this.journal.waits(outcome.asks ?? []);
    if (outcome.kind !== "failed") return;
    this.journal.failed(outcome.again ?? []);
    this.attempt++;
  }

  private get model(): Model {
    const answer = async (request: ModelRequest): Promise<ModelAnswer> => {
      this.requests.push(request);
      const said = await this.answer(request);
      return typeof said === "string" ? { text: said, tokensIn: 3, tokensOut: 2 } : said;
    };
    return { label: "fake", generate: answer, stream: answer };
  }
}
