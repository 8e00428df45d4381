/**
 * A tool loop that waits for an approval goes from the code of a release to today's. It repeats no
 * call, although its results were cut.
 */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { ModelServer } from "@triad/testkit";
import { afterAll, describe, expect, test, vi } from "vitest";
import * as today from "../../packages/agent-worker/src/index.ts";
import type { Model, ModelRequest } from "../../packages/agent-worker/src/model.ts";
import type { SdkPorts, StepOutcome } from "../../packages/agent-worker/src/ports.ts";
import type { StepRunner } from "../../packages/agent-worker/src/steps/step-runner.ts";
import { startStep } from "../../packages/agent-worker/src/testing/step-start.ts";
import * as testing from "../../packages/agent-worker/src/testing.ts";
import { ManualClock } from "../../packages/agent-worker/test/support/manual-clock.ts";
import { answerOf } from "../../packages/agent-worker/test/support/models.ts";
import {
  FORMS,
  fileOf,
  type Loop,
  roundIn,
  stepOf,
  ToolLoop,
} from "../../packages/agent-worker/test/support/tool-loop.ts";
import { Installation } from "../integration/support/installation.ts";

const installation = new Installation("833c77cc");
const released = <T>(file: string): Promise<T> =>
  import(pathToFileURL(join(installation.folder, "packages/agent-worker/src", file)).href);
const old = await released<typeof today>("index.ts");
const { StepRunner: OldRunner } = await released<{ StepRunner: typeof StepRunner }>(
  "services/steps/step-runner.ts",
);

const { LAZY_SDK: OLD_SDK } = await released<{ LAZY_SDK: SdkPorts }>("adapters/lazy-sdk.ts");

/** That release asks a model through a method of its own. */
const oldPort = (model: Model): object => ({
  label: model.label,
  generate: (request: ModelRequest, signal: AbortSignal) => answerOf(model, request, signal),
});

afterAll(() => {
  vi.unstubAllEnvs();
  installation[Symbol.dispose]();
});

const ROUNDS = 32;
const CONTEXT = 6_000;
const upTo = (from: number): number[] =>
  Array.from({ length: ROUNDS + 1 - from }, (_, i) => from + i);
const WORK = {
  rounds: ROUNDS,
  text: "I read on.",
  result: (n: number) => (n % 7 === 0 ? { lines: [fileOf(n, 900)] } : fileOf(n, 120)),
};

type Worker = "released" | "today";

function start(loop: ToolLoop, worker: Worker): Promise<StepOutcome> {
  const startOld: typeof startStep = (_team, dispatch, given) => {
    const { promise, resolve } = Promise.withResolvers<StepOutcome>();
    const agent = {
      name: "a",
      prompt: { template: loop.template, version: 1 },
      model: "fake:m",
      contextTokens: CONTEXT,
      step: loop.step,
    };
    const model = async (...of: Parameters<typeof given.model>): Promise<never> =>
      oldPort(await given.model(...of)) as never;
    const dependencies = {
      nowMs: () => 0,
      emit: () => undefined,
      modelCalled: () => undefined,
      ...given,
      sdk: OLD_SDK,
      model,
    };
    const events = {
      started: () => undefined,
      ended: (_: number, outcome: StepOutcome) => resolve(outcome),
    };
    new OldRunner(
      old.defineTeam({ name: "t", agents: [old.defineAgent(agent)] }),
      new ManualClock(),
      dependencies,
      events,
    ).run(dispatch);
    return { outcome: promise, abort: () => undefined, leave: () => undefined };
  };
  loop.starter = worker === "released" ? startOld : startStep;
  // With the same version, a call with another input is not taken for a reworded one.
  loop.version = "0001";
  // The step has begun at feature level 2, so its view is not pinned.
  return loop.start(worker === "released" ? { level: 2 } : { unpinned: true });
}

describe.each(FORMS)("%s", (form) => {
  test.each<[Worker[], Partial<Loop>]>([
    [["released", "released", "released", "today"], {}],
    [
      ["released", "today", "today", "today"],
      { system: () => `It is ${new Date().toISOString()}.` },
    ],
  ])("goes on at %j", async (workers, more) => {
    const loop = new ToolLoop(
      { form, ...WORK, tool: { needsApproval: ({ n }: { n: number }) => n % 10 === 0 }, ...more },
      CONTEXT,
    );
    const ends: string[] = [];
    for (const worker of workers) {
      if (ends.length > 0) loop.journal.resolve({ value: '"yes"' });
      ends.push((await start(loop, worker)).kind);
    }
    expect(ends.indexOf("finished")).toBe(3);
    expect([loop.requests.map(roundIn), loop.called]).toEqual([upTo(0), upTo(1)]);
  });

  test("finds the answers in a file that the release has recorded", async () => {
    await using server = await ModelServer.start(({ messages = [] }) => {
      const n = messages.filter(({ role }) => role === "tool").length + 1;
      return n > 6 ? { text: "done" } : { calls: [{ name: "read", input: { n, text: "" } }] };
    });
    const model = `openai-compatible:${server.url}#m`;
    const agent = {
      name: "a",
      prompt: { template: "{{input:text}}" },
      model,
      contextTokens: 2_000,
      step: stepOf({ form, rounds: 6 }),
    };
    const file = join(installation.folder, `${form}.yaml`);
    const run = (
      { defineTeam, defineAgent }: typeof today,
      { runStep, recordedAnswers }: typeof testing,
    ) =>
      runStep(defineTeam({ name: "t", agents: [defineAgent(agent)] }), "a", {
        input: "x",
        model: recordedAnswers(file),
      });
    vi.stubEnv("TRIAD_RECORD", "1");
    expect(await run(old, await released("testing.ts"))).toMatchObject({ output: "done" });
    vi.unstubAllEnvs();
    expect(await run(today, testing)).toMatchObject({ output: "done" });
  });
});
