/**
 * Runs one step with the worker's own runner, including its time limit and its checks of the result. An in-memory journal
 * (trial-journal.ts) and a complete transcript replace the cluster.
 *
 * - If the step asked a person, it starts again with the answer, as on a cluster. Recorded effects are not called again.
 * - A step that called something runs once more from its records (second-run.ts).
 */
import { type ErrorCode, type JournalEntry, type Json, TriadError } from "@triad/protocol";
import { resize } from "@triad/protocol/meaning";
import pino from "pino";
import { countTokens, unsettled } from "../core/index.ts";
import type { AgentDefinition, TeamDefinition } from "../define.ts";
import { drawnSoFar } from "../services/effects/randomness.ts";
import { valueToText } from "../services/effects/stored-value.ts";
import { type StepBegin, watchTransientValues } from "../services/effects/transient-values.ts";
import type { Model, ModelAnswer, ModelRequest } from "../services/model.ts";
import type { Clock, EffectRecorder, SdkPorts, StepOutcome } from "../services/ports.ts";
import { ConversationMemory } from "../services/steps/conversation-memory.ts";
import { StepRunner } from "../services/steps/step-runner.ts";
import { sha256 } from "../sha256.ts";
import { builtInVector } from "../text-vectors.ts";
import type { AnyModel, Turn } from "../turn.ts";
import { modelOfAnswers, type RecordedAnswers } from "./recorded-answers.ts";
import { ClosedJournal, differenceOf } from "./second-run.ts";
import type { EffectRun, ScriptedModel, StepGiven, StepRun } from "./step-run.ts";
import { dispatchOf, type TrialTranscript, transcriptOf } from "./trial-dispatch.ts";
import { TrialJournal } from "./trial-journal.ts";

/** A version for each team object, because a test may continue with an edited team. */
const versions = new WeakMap<TeamDefinition, string>();
let versionsMade = 0;

function versionOf(team: TeamDefinition): string {
  const version = versions.get(team) ?? String(++versionsMade).padStart(4, "0");
  versions.set(team, version);
  return version;
}

const CLOCK: Clock = {
  monotonicMs: () => performance.now(),
  schedule: (ms, run) => {
    const timer = setTimeout(run, ms);
    return () => clearTimeout(timer);
  },
  random: () => 0.5,
};

/** What one start did. */
interface Seen {
  readonly prompts: string[];
  readonly modelRequests: ModelRequest[];
  readonly effects: EffectRun[];
  readonly deltas: string[];
}

/** Models for steps whose test provides no answers. */
export interface TrialModels {
  /** Any model, even one behind an endpoint. Used only while answers are recorded. */
  real(agent: AgentDefinition, other: AnyModel | undefined, answersFile: string): Promise<Model>;
  of(agent: AgentDefinition, other?: AnyModel): Promise<Model>;
  readonly sdk: SdkPorts;
}

/** See testing.ts. */
export async function runStepWith(models: TrialModels, team: TeamDefinition, agent: string, given: StepGiven): Promise<StepRun> {
  watchTransientValues();
  const { after, answers = [], attempt = 1 } = given;
  const said = transcriptOf(given, sha256);
  const modelOf = scriptOf(given.model, models);
  const journal = new TrialJournal({ effects: after?.journal ?? [], openEffects: after?.openEffects ?? [] }, given.calls);
  const left = [...answers];
  const surroundingsOf = (effects: EffectRecorder, seen: Seen) => ({
    ...surroundings(said, effects, { ...models, of: modelOf }, seen),
    version: versionOf(team),
  });
  const start = (
    fence: number,
    seen: Seen,
    effects: EffectRecorder,
    known: readonly JournalEntry[] = journal.effects,
  ): { readonly outcome: Promise<StepOutcome>; readonly stop: () => void } => {
    const { promise, resolve } = Promise.withResolvers<StepOutcome>();
    const runner = new StepRunner(watched(team, given, seen), CLOCK, surroundingsOf(effects, seen), {
      started: () => undefined,
      ended: (_fence, outcome) => resolve(outcome),
    });
    runner.run(dispatchOf(team.negotiation, agent, given, said, { fence, effects: known, openEffects: journal.openEffects }));
    return { outcome: promise, stop: () => resolve({ kind: "aborted", serviceMs: 0 }) };
  };
  for (let fence = 1; ; fence++) {
    const begin = { atMs: Date.now(), drawn: drawnSoFar() };
    const seen: Seen = nothingSeen();
    journal.begin(fence, attempt);
    const outcome = await start(fence, seen, journal).outcome;
    if (outcome.kind === "failed") journal.failed(outcome.again ?? []);
    if (outcome.kind === "waits") journal.waits(outcome.asks ?? []);
    const { question } = journal;
    if (outcome.kind === "again" || (outcome.kind === "waits" && journal.hasNews)) continue;
    if (outcome.kind === "aborted" || outcome.kind === "waits") {
      // Answers are given before time passes.
      if (journal.isAsked && left.length > 0) {
        journal.resolve({ value: valueToText(left.shift(), "answer") });
        continue;
      }
      if (journal.isAsleep) {
        journal.wake();
        continue;
      }
    }
    const run = resultOf(checkedHandoff(team, outcome), seen, journal, question);
    if (given.secondRun === false || journal.effects.length === 0) return run;
    const problem = await secondRun(journal, outcome, begin, (effects) =>
      start(fence + 1, nothingSeen(), effects, journal.effects.map(unsettled)),
    );
    return problem === undefined
      ? run
      : { ...run, outcome: "failed", error: { code: "TRIAD_EFFECT_MISMATCH", message: problem, terminal: true } };
  }
}

const nothingSeen = (): Seen => ({ prompts: [], modelRequests: [], effects: [], deltas: [] });

async function secondRun(
  journal: TrialJournal,
  first: StepOutcome,
  begin: StepBegin,
  start: (effects: EffectRecorder) => { readonly outcome: Promise<StepOutcome>; readonly stop: () => void },
): Promise<string | undefined> {
  let stop = (): void => undefined;
  const closed = new ClosedJournal(journal, () => stop());
  const second = start(closed);
  stop = second.stop;
  const outcome = await second.outcome;
  return closed.problem ?? differenceOf(first, outcome, begin);
}

/** Checks a hand-off as a cluster would. A test's team may hold only the agents under test, so a skill counts as available if the team names it. */
function checkedHandoff({ agents, skills }: TeamDefinition, outcome: StepOutcome): StepOutcome {
  if (outcome.kind !== "finished" || outcome.next.kind !== "handoff") return outcome;
  const { to, requires = {} } = outcome.next;
  const failed = (code: ErrorCode, message: string): StepOutcome => ({
    kind: "failed",
    cause: "invalid",
    terminal: true,
    error: { code, message },
    serviceMs: outcome.serviceMs,
  });
  if (to !== undefined) {
    if (agents.some(({ name }) => name === to)) return outcome;
    return failed("TRIAD_HANDOFF_UNKNOWN_AGENT", `there is no agent "${to}" to hand off to`);
  }
  const unknown = Object.keys(requires).filter((skill) => (requires[skill] ?? 0) > 0 && !skills.includes(skill));
  if (unknown.length === 0) return outcome;
  return failed("TRIAD_HANDOFF_NO_CANDIDATE", `no agent has all of: ${unknown.join(", ")}`);
}

function surroundings(said: TrialTranscript, effects: EffectRecorder, models: TrialModels, seen: Seen) {
  const reader = {
    read: async (_conversation: string, from: number, to: number) => said.events.filter(({ seq }) => seq >= from && seq <= to),
    readBody: () => Promise.reject(new TriadError("TRIAD_NOT_AVAILABLE", "a test's transcript has no stored outputs")),
  };
  return {
    memory: new ConversationMemory(reader, sha256),
    effects,
    log: pino({ level: "silent" }),
    nowMs: CLOCK.monotonicMs,
    model: async (agent: AgentDefinition, other?: AnyModel): Promise<Model> => recorded(await models.of(agent, other), seen),
    sdk: models.sdk,
    emit: (_fence: number, text: string) => void seen.deltas.push(text),
    modelCalled: () => undefined,
    // A test does not wait for an overloaded endpoint.
    sleep: () => Promise.resolve(),
  };
}

/** The same team, with steps that record what they do with their turn. */
function watched(team: TeamDefinition, given: StepGiven, seen: Seen): TeamDefinition {
  const agents = team.agents.map((agent) => ({ ...agent, step: (turn: Turn) => agent.step(watchedTurn(turn, given, seen)) }));
  return { ...team, agents };
}

function watchedTurn(turn: Turn, given: StepGiven, seen: Seen): Turn {
  const prompt: Turn["prompt"] = (values, options) => {
    const text = turn.prompt(values, options);
    seen.prompts.push(text);
    return text;
  };
  const effect: Turn["effect"] = async (name, input, run, options) => {
    const place = seen.effects.length;
    let calledWith: string | undefined;
    const note = (result: unknown, error?: unknown): void => {
      seen.effects[place] = { name, input, key: calledWith, result, error };
    };
    note(undefined);
    const standIn = given.effects?.[name];
    const call = (key: string): ReturnType<typeof run> => {
      calledWith = key;
      return standIn === undefined ? run(key) : (standIn(input, key) as ReturnType<typeof run>);
    };
    try {
      const result = await turn.effect(name, input, call, options);
      note(result);
      return result;
    } catch (error) {
      note(undefined, error);
      throw error;
    }
  };
  const own: Partial<Turn> = { prompt, effect };
  return new Proxy(turn, {
    get(target, name) {
      if (Object.hasOwn(own, name)) return own[name as keyof Turn];
      const value: unknown = Reflect.get(target, name, target);
      return typeof value === "function" ? value.bind(target) : value;
    },
  });
}

function scriptOf(script: ScriptedModel | RecordedAnswers | undefined, models: TrialModels): TrialModels["of"] {
  if (script === undefined) return models.of;
  if ("answersFile" in script) {
    return async (agent, other) => modelOfAnswers(script, () => models.real(agent, other, script.answersFile));
  }
  const model = scriptedModel(script);
  return async () => model;
}

function scriptedModel(script: ScriptedModel): Model {
  let calls = 0;
  const answer = async (request: ModelRequest): Promise<ModelAnswer> => {
    const said = typeof script === "function" ? await script(request) : script[calls++];
    if (said === undefined)
      throw new TriadError("TRIAD_REPLAY_MISS", `runStep's \`model\` has no answer for call ${calls}`, { retryable: false });
    const given = typeof said === "string" ? { text: said } : said;
    const text = given.text ?? "";
    return { tokensIn: countTokens(request.prompt), tokensOut: countTokens(text), ...given, text };
  };
  return {
    label: "scripted",
    generate: answer,
    async stream(request, _signal, piece) {
      const given = await answer(request);
      piece(given.text);
      return given;
    },
  };
}

/** The router's own vectors of texts, in place of those of a model. */
const embedSimulated: NonNullable<Model["embed"]> = async (texts) => ({
  vectors: texts.map((text) => resize(builtInVector(text).slice())),
  tokensIn: countTokens(texts.join(" ")),
  tokensOut: 0,
});

function recorded(model: Model, seen: Seen): Model {
  return {
    embed: embedSimulated,
    ...model,
    generate(request, signal) {
      seen.modelRequests.push(request);
      return model.generate(request, signal);
    },
    stream(request, signal, piece) {
      seen.modelRequests.push(request);
      return model.stream(request, signal, piece);
    },
  };
}

const NO_USAGE = { tokensIn: 0, tokensOut: 0, costUsd: 0 };

function resultOf(outcome: StepOutcome, seen: Seen, journal: TrialJournal, question: string | undefined): StepRun {
  const base = {
    output: "",
    facts: {} as Readonly<Record<string, Json>>,
    quality: undefined,
    to: undefined,
    requires: undefined,
    error: undefined,
    question: undefined,
    usage: NO_USAGE,
    ...seen,
    journal: journal.effects,
    openEffects: journal.openEffects,
  };
  switch (outcome.kind) {
    case "finished": {
      const { output, facts, quality, usage, next } = outcome;
      return {
        ...base,
        outcome: next.kind === "handoff" ? "handoff" : "finished",
        output,
        facts,
        quality,
        usage,
        to: next.kind === "handoff" ? next.to : undefined,
        requires: next.kind === "handoff" ? next.requires : undefined,
      };
    }
    case "failed":
      return {
        ...base,
        outcome: "failed",
        error: {
          code: outcome.error.code,
          message: outcome.error.message,
          terminal: outcome.terminal,
          ...(outcome.stack === undefined ? {} : { stack: outcome.stack }),
        },
      };
    case "again":
    case "waits":
    case "aborted":
      return { ...base, outcome: "waiting", question };
  }
}
