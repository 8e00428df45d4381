/**
 * Starts a step again and again with the same journal, as after lost workers, failed attempts and
 * answers.
 */
import {
  journalAfter,
  MemoryLeader,
  placeStep,
  type Question,
  startAgain,
} from "@triad/coordinator/memory";
import type {
  CommandResult,
  Dispatch,
  JournalEntry,
  ModelAnswer,
  OpenEffect,
  StoredBody,
} from "@triad/protocol";
import pino from "pino";
import { defineAgent, defineTeam, manifestOf, type StepAgentOptions } from "../../src/index.ts";
import type { Model, ModelRequest } from "../../src/model.ts";
import type { EffectCommand, EffectRecorder, SdkPorts, StepOutcome } from "../../src/ports.ts";
import { ConversationMemory } from "../../src/steps/conversation-memory.ts";
import { createOutcomeCommand } from "../../src/steps/step-command.ts";
import { type StartedStep, startStep } from "../../src/testing/step-start.ts";
import { sha256 } from "./make.ts";
import { fakeModel, MODELS_ONLY } from "./models.ts";

const STEP = {
  task: "t",
  conversation: "c",
  agent: "a",
  input: "in",
  step: 1,
  attempt: 1,
  events: [],
  facts: {},
  effects: [],
};
const MANIFEST = manifestOf(
  defineTeam({
    name: "t",
    agents: [{ name: "a", prompt: { template: "a" }, step: (turn) => turn.finish() }],
  }),
);

/** The step's journal in a leader. Only the test decides when the step starts. */
class Journal implements EffectRecorder {
  private sent: Dispatch | undefined;
  readonly leader: MemoryLeader = new MemoryLeader(MANIFEST, {
    wallMs: Date.now,
    run: (dispatch) => this.note(dispatch),
    abort: () => undefined,
  });

  constructor() {
    placeStep(this.leader, STEP);
  }

  /** Each agent that the step calls fails. */
  async record(command: EffectCommand): Promise<CommandResult> {
    if (command.type !== "EffectIntended" || command.call === undefined)
      return this.leader.propose(command);
    return this.leader.answerCall(command, {
      kind: "threw",
      error: { code: "TRIAD_CALL_FAILED", message: "the called task has failed" },
    });
  }

  get effects(): readonly JournalEntry[] {
    return journalAfter(this.leader, STEP).effects;
  }

  get openEffects(): readonly OpenEffect[] {
    return journalAfter(this.leader, STEP).openEffects;
  }

  /** The first question to a person. */
  get asked(): Question | undefined {
    return this.leader.waiting().find(({ isSleep }) => !isSleep);
  }

  get question(): string | undefined {
    return this.asked?.question;
  }

  /** Answers the question with a value as text, or says that the call is to be made again. */
  resolve(word: { readonly value: string } | "repeat"): void {
    if (this.asked === undefined) throw new Error("the step is not waiting for an answer");
    this.leader.resolve(this.asked, word === "repeat" ? { kind: word } : { kind: "done", ...word });
  }

  wake(): void {
    if (!this.leader.skip()) throw new Error("the step does not sleep");
  }

  next(): Dispatch {
    startAgain(this.leader, STEP.task);
    if (this.sent === undefined) throw new Error("the step was not assigned");
    return this.sent;
  }

  private note(dispatch: Dispatch): void {
    this.sent = dispatch;
  }
}

export class StepStarts {
  readonly journal: Journal = new Journal();
  readonly requests: ModelRequest[] = [];
  readonly logged: string[] = [];
  /** Values that are stored in chunks. */
  readonly stored = new Map<string, string>();
  /** Sits between the step and its journal. A test can replace it to lose commands. */
  recorder: EffectRecorder = this.journal;
  answer: (request: ModelRequest) => string | ModelAnswer | Promise<string> = () => "answer";
  step: StepAgentOptions["step"];
  timeoutMs = 60_000;
  contextTokens = 65_536;
  /** Further fields of the team. */
  team: object = {};
  sdk: SdkPorts = MODELS_ONLY;
  /** A test can replace it with the code of a release. */
  starter: typeof startStep = startStep;
  template = "{{input:text}}";
  /** Version of the code. Without one, the code may have been edited between two starts. */
  version: string | undefined;
  private last: Dispatch | undefined;

  constructor(step: StepAgentOptions["step"]) {
    this.step = step;
  }

  /** Starts the step with everything that is journaled so far. */
  begin(more: Partial<Dispatch> = {}): StartedStep {
    const { timeoutMs, contextTokens, step, recorder, template } = this;
    const agent = defineAgent({
      name: "a",
      prompt: { template, version: 1 },
      model: "fake:m",
      timeoutMs,
      contextTokens,
      step,
    });
    const readBody = async ({ ref }: StoredBody): Promise<string> =>
      this.stored.get(ref) ?? Promise.reject(new Error("not stored"));
    this.last = { ...this.journal.next(), ...more };
    return this.starter(defineTeam({ name: "t", agents: [agent], ...this.team }), this.last, {
      memory: new ConversationMemory(
        {
          read: () => Promise.reject(new Error("nobody was to be asked")),
          ask: () => Promise.reject(new Error("nobody was to be asked")),
          readBody,
        },
        sha256,
      ),
      effects: recorder,
      log: pino({}, { write: (line) => void this.logged.push(line) }),
      model: async () => this.model,
      sdk: this.sdk,
      ...(this.version === undefined ? {} : { version: this.version }),
    });
  }

  /** Runs one start. After a failure, the next one is another attempt, as on a cluster. */
  async start(more: Partial<Dispatch> = {}): Promise<StepOutcome> {
    const outcome = await this.begin(more).outcome;
    this.settle(outcome);
    return outcome;
  }

  /**
   * Tells the leader how the start ended. The task never ends, so that the step can start again.
   */
  settle(outcome: StepOutcome): void {
    if (this.last === undefined || outcome.kind === "finished") return;
    const end = createOutcomeCommand(
      this.last,
      outcome.kind === "failed" ? { ...outcome, terminal: false } : outcome,
    );
    if (end !== undefined) this.journal.leader.propose(end.command);
  }

  private get model(): Model {
    const answer = async (request: ModelRequest): Promise<ModelAnswer> => {
      this.requests.push(request);
      const said = await this.answer(request);
      return typeof said === "string" ? { text: said, tokensIn: 3, tokensOut: 2 } : said;
    };
    return fakeModel("fake", answer);
  }
}
