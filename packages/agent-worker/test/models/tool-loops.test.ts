/**
 * Long tool loops in hand-written steps: what the model gets, what a replay finds, and what the
 * limits advise.
 */

import { describe, expect, test } from "vitest";
import { z } from "zod";
import { checkCount } from "../../src/effects/journal/effect-count.ts";
import { countTokens } from "../../src/index.ts";
import type { ModelRequest } from "../../src/model.ts";
import { FILE_TOKENS } from "../../src/models/output-size.ts";
import { toSdkMessages } from "../../src/models/rounds/round-messages.ts";
import { SdkPrompts } from "../../src/models/sdk-prompt.ts";
import type { StepOutcome } from "../../src/ports.ts";
import { StepRunner } from "../../src/steps/step-runner.ts";
import { ManualClock } from "../support/manual-clock.ts";
import { StepStarts } from "../support/step-starts.ts";
import {
  answerOf,
  FORMS,
  fileOf,
  type Loop,
  roundIn,
  stepOf,
  ToolLoop,
} from "../support/tool-loop.ts";

const CONTEXT = 12_000;
/** Unlike a picture, audio is not stored, so it stays in the result of its tool. */
const AUDIO = "T2dnUwAC";
const asAudio = () => ({
  type: "content",
  value: [{ type: "file", mediaType: "audio/ogg", data: { type: "data", data: AUDIO } }],
});

const textOf = ({ system, prompt, rounds = [] }: ModelRequest): string =>
  JSON.stringify([system, prompt, rounds.flatMap(toSdkMessages)]);

function sizeOf(request: ModelRequest): number {
  const { system, prompt, rounds = [] } = request;
  const texts = rounds.flatMap(({ text, calls, results }) => [
    text,
    ...calls.map(({ input }) => JSON.stringify(input)),
    ...results.map(String),
  ]);
  return (
    countTokens([system, prompt, ...texts].join(" ")) +
    (textOf(request).split(AUDIO).length - 1) * FILE_TOKENS
  );
}

/** The share of the requests' text that is the beginning of the request before. */
function cachedShare(requests: readonly ModelRequest[]): number {
  const texts = requests.map(textOf);
  let [all, cached] = [0, 0];
  for (let i = 1; i < texts.length; i++) {
    const [before = "", text = ""] = [texts[i - 1], texts[i]];
    let same = 0;
    while (same < before.length && before[same] === text[same]) same++;
    [all, cached] = [all + text.length, cached + same];
  }
  return cached / all;
}

describe.each(FORMS)("%s", (form) => {
  test.each<[string, Omit<Loop, "form">]>([
    ["long results", { rounds: 40 }],
    ["many short results", { rounds: 100, result: (n) => fileOf(n, 40) }],
    ["long arguments", { rounds: 40, argument: fileOf(0), result: () => "ok" }],
    [
      "long texts beside results that are cut",
      { rounds: 24, text: fileOf(0, 100), result: (n) => fileOf(n, n % 6 === 0 ? 2_000 : 50) },
    ],
    ["files", { rounds: 40, result: () => "ok", tool: { toModelOutput: asAudio } }],
    [
      "long instructions",
      { rounds: 40, system: () => fileOf(0, 1_500), result: (n) => fileOf(n, 100) },
    ],
  ])("with %s stays within contextTokens, and cuts rarely", async (_, loop) => {
    const starts = new ToolLoop({ form, ...loop }, CONTEXT);
    expect(await starts.start()).toMatchObject({ kind: "finished", output: "done" });
    const sizes = starts.requests.map(sizeOf);
    expect(Math.max(...sizes)).toBeLessThanOrEqual(CONTEXT);
    expect(Math.max(...sizes)).toBeGreaterThan(CONTEXT * 0.65);
    expect(textOf(starts.requests.at(-1) as ModelRequest)).toContain("shown");
    expect(cachedShare(starts.requests.slice(loop.rounds / 2))).toBeGreaterThan(0.65);
  });

  test.each<[string, Partial<Loop>]>([
    ["arguments", { argument: fileOf(0, 4_000) }],
    ["a text", { text: fileOf(0, 4_000) }],
    ["many results", { calls: 12, system: () => fileOf(0, 1_000) }],
  ])("shortens a round that is too long by %s", async (_, loop) => {
    const starts = new ToolLoop({ form, rounds: 3, ...loop }, CONTEXT);
    expect(await starts.start()).toMatchObject({ output: "done" });
    expect(Math.max(...starts.requests.map(sizeOf))).toBeLessThanOrEqual(CONTEXT);
    expect(textOf(starts.requests[1] as ModelRequest)).toContain("more characters");
  });

  test("keeps the step's own prompt and the newest round, although they don't fit", async () => {
    const system = fileOf(0, CONTEXT);
    const starts = new ToolLoop({ form, rounds: 8, system: () => system }, CONTEXT);
    expect(await starts.start()).toMatchObject({ output: "done" });
    expect(starts.requests.map(roundIn)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8]);
    expect(
      starts.requests.filter(
        (request) => request.system !== system || request.prompt !== "Read all.",
      ).length,
    ).toBe(0);
  });

  test("says how many rounds are left out, and keeps the arguments of the others", async () => {
    const starts = new ToolLoop(
      { form, rounds: 20, argument: fileOf(0), result: () => "ok" },
      CONTEXT,
    );
    await starts.start();
    const { rounds = [] } = starts.requests.at(-1) as ModelRequest;
    expect(rounds[0]?.results).toEqual([
      `[Earlier rounds (${20 - rounds.length}) are no longer shown. Their calls: read (done, ${20 - rounds.length} times).]\nok`,
    ]);
    expect(rounds.map(({ calls }) => calls[0]?.input)).toEqual(
      rounds.map((_, i) => ({ n: 21 - rounds.length + i, text: fileOf(0) })),
    );
  });

  const needsApproval = ({ n }: { n: number }): boolean => n === 20;

  test("makes the same requests after a replay as without one", async () => {
    const [whole, waiting] = [
      new ToolLoop({ form, rounds: 30 }, CONTEXT),
      new ToolLoop({ form, rounds: 30, tool: { needsApproval } }, CONTEXT),
    ];
    await whole.start();
    await waiting.start();
    waiting.journal.resolve({ value: '"yes"' });
    expect(await waiting.start()).toMatchObject({ output: "done" });
    expect(waiting.requests.map(textOf)).toEqual(whole.requests.map(textOf));
    expect(waiting.called).toEqual(whole.called);
  });

  test.each<[string, Partial<Loop>, Partial<Loop>, number]>([
    ["the time in its instructions", { system: () => `It is ${new Date().toISOString()}.` }, {}, 4],
    [
      "the time in results that are not recorded",
      { result: () => new Date().toISOString(), tool: { effect: false } },
      {},
      4,
    ],
    [
      "other results that are not recorded",
      { result: () => "red", tool: { effect: false } },
      { result: () => "blue" },
      7,
    ],
  ])("a replay with %s asks the model only what is new", async (_, first, second, asked) => {
    const loop = { form, rounds: 3, ...first };
    const starts = new ToolLoop(loop, CONTEXT);
    starts.version = "0001";
    await starts.start();
    starts.step = stepOf({ ...loop, ...second });
    expect(await starts.start()).toMatchObject({ output: "done" });
    expect(starts.requests).toHaveLength(asked);
  });

  test("a replay finds its calls although contextTokens has changed", async () => {
    const starts = new ToolLoop({ form, rounds: 8 }, 3_000);
    starts.version = "0001";
    await starts.start();
    starts.contextTokens = 5_000;
    expect([(await starts.start()).kind, starts.requests.length]).toEqual(["finished", 9]);
  });

  test.each([0, 2])("names the model at its time limit, after %i rounds", async (rounds) => {
    const loop = { form, rounds: 5 };
    const starts = new ToolLoop(loop, CONTEXT);
    // Otherwise a silent model is an outage, and the step waits.
    starts.team = { outageWaitMs: 0 };
    const [clock, hung, ended] = [
      new ManualClock(),
      Promise.withResolvers<void>(),
      Promise.withResolvers<StepOutcome>(),
    ];
    starts.starter = (team, dispatch, given) => {
      const dependencies = {
        nowMs: () => clock.monotonicMs(),
        emit: () => undefined,
        modelCalled: () => undefined,
        ...given,
      };
      new StepRunner(team, clock, dependencies, {
        started: () => undefined,
        ended: (_, outcome) => ended.resolve(outcome),
      }).run(dispatch);
      return { outcome: ended.promise, abort: () => undefined, leave: () => undefined };
    };
    starts.answer = (request) => {
      if (roundIn(request) < rounds) return answerOf(loop, request);
      hung.resolve();
      return new Promise<string>(() => undefined);
    };
    starts.begin();
    await hung.promise;
    await clock.advance(starts.timeoutMs + 1_000);
    const outcome = await ended.promise;
    expect(outcome).toMatchObject({ error: { code: "TRIAD_STEP_TIMEOUT" } });
    expect(JSON.stringify(outcome)).toContain("it was waiting for the model");
  });
});

test("turn.generate gives the model the same objects for earlier rounds, so nothing is cut twice", async () => {
  const starts = new ToolLoop({ form: "turn.generate", rounds: 60 }, CONTEXT);
  await starts.start();
  const made = new Set(starts.requests.flatMap(({ rounds = [] }) => rounds));
  // Each is whole, then brief, and perhaps the first.
  expect(made.size).toBeLessThan(60 * 2.2);
});

test("turn.model reads a message once, unless it has changed in place", () => {
  const prompts = new SdkPrompts();
  const bytes = new Uint8Array([1, 2]);
  const partOf = (): unknown => {
    const file = {
      type: "file",
      mediaType: "image/png",
      data: { type: "data", data: bytes },
    } as const;
    return prompts.read({ prompt: [{ role: "user", content: [file] }] }, CONTEXT).parts[0];
  };
  const first = partOf();
  expect(partOf()).toBe(first);
  bytes[0] = 7;
  expect(partOf()).not.toEqual(first);
});

test("a step that has spent its rounds names `instructions`", async () => {
  const starts = new StepStarts(async (turn) => {
    const read = { description: "reads", inputSchema: z.object({}), execute: () => "ok" };
    return turn.finish({ output: (await turn.generate({ tools: { read } })).text });
  });
  starts.answer = (request) =>
    answerOf({ form: "turn.generate", rounds: 9, text: "Reading." }, request);
  expect(JSON.stringify(await starts.start())).toMatch(
    /raise `roundsMax`.*`instructions`.*docs\/agents\/agents\.md/,
  );
});

test.each([true, false])(
  "the error about too many effects names turn.lastResultAt() if the step watched turn.now(): %s",
  async (watches) => {
    const starts = new StepStarts(async (turn) => {
      const end = turn.now() + 3_600_000;
      while ((watches ? turn.now() : turn.lastResultAt()) < end)
        await turn.effect("poll", {}, () => null);
      return turn.finish();
    });
    const said = JSON.stringify(await starts.start());
    expect(said).toContain("TRIAD_EFFECTS_TOO_MANY");
    expect([said.includes("turn.lastResultAt()"), said.includes("`instructions`")]).toEqual([
      watches,
      false,
    ]);
  },
);

test("a tool loop with too many effects is told of `instructions`", () => {
  const delivered = { answers: 5_000, toolResults: 5_000, timeReads: 0 };
  expect(() => checkCount(10_001, {}, delivered)).toThrow(
    /^more than 10000 effects.*`instructions`.*docs\/agents\/agents\.md\)$/,
  );
});
