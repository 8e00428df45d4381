/**
 * A step that ended, failed or waits shows its calls with results, questions with answers, and
 * attempts with errors.
 */
import type { AnswerRules, EffectIntended, Json } from "@triad/protocol";
import { stringify } from "devalue";
import { describe, expect, it } from "vitest";
import { Negotiations } from "../../src/api/views/negotiations.ts";
import { shownValue } from "../../src/api/views/shown-value.ts";
import { openStepView } from "../../src/api/views/tasks/open-step-view.ts";
import { streamEvent } from "../../src/api/views/tasks/task-event-view.ts";
import { taskRow } from "../../src/api/views/tasks/task-row.ts";
import { taskView } from "../../src/api/views/tasks/task-view.ts";
import { stepDetailView, timelineView } from "../../src/api/views/timeline.ts";
import {
  checkAnswer,
  createNotWaitingError,
  parseChatText,
} from "../../src/leader/questions/answer-check.ts";
import {
  fenceOf,
  finished,
  openTask,
  pick,
  registerTeam,
  registerWorker,
} from "../state/memory-state.ts";
import { ObservedState } from "./observed-state.ts";

const BODY = { ref: "r".repeat(64), bytes: 300_000, chunks: ["c"], head: '{"text":"long' };
const readBody = (): Promise<string> => Promise.resolve('{"text":"long and whole"}');
const textOf = (body: unknown): string => String(body);

const at = (state: ObservedState) => ({
  task: "t",
  step: 1,
  member: 0,
  fence: fenceOf(state, "t"),
});
const intended = (
  state: ObservedState,
  n: number,
  more: Partial<EffectIntended>,
): EffectIntended => {
  return {
    type: "EffectIntended",
    ...at(state),
    n,
    name: "pay",
    inputDigest: "x",
    onDoubt: "ask",
    ...more,
  };
};

/**
 * One step: a model call, a tool call that failed with its attempt, another attempt, and a question
 * that ann may answer.
 */
function asking(): ObservedState {
  const state = new ObservedState();
  state.apply([registerTeam(), registerWorker("w1", "b1")], 1);
  state.one(openTask("t", { assign: [pick(state, "t", 1, "alice", "w1")] }), 1_000);
  state.one(intended(state, 1, { name: "generate", input: '{"prompt":"hi"}' }), 1_100);
  const answer = `devalue ${stringify({ text: "hello", tokensIn: 7, tokensOut: 2, costUsd: 0.5, at: new Date(0) })}`;
  state.one(
    { type: "EffectDone", ...at(state), n: 1, outcome: { kind: "returned", value: answer } },
    1_300,
  );
  state.one(intended(state, 2, { name: "tool:charge", input: "{}" }), 1_400);
  const error = { code: "TRIAD_STEP_FAILED", message: "refused" };
  state.one({ type: "EffectDone", ...at(state), n: 2, outcome: { kind: "threw", error } }, 1_500);
  const failed = {
    cause: "threw",
    terminal: false,
    error,
    retryAt: 0,
    stack: "Error: refused\n    at pay",
  } as const;
  state.one(
    { type: "StepFailed", ...at(state), ...failed, assign: [pick(state, "t", 1, "alice", "w1")] },
    1_600,
  );
  const rules = { choices: ["yes", "no"], withinMs: 60_000, schema: '{"type":"string"}' };
  state.one(intended(state, 3, { name: "ask", question: "Refund 42?", answer: rules }), 1_700);
  return state;
}

const resolved = (request: string) =>
  ({
    type: "EffectResolved",
    task: "t",
    n: 3,
    step: 1,
    verdict: { kind: "done", value: '"yes"' },
    request,
    by: "ann",
  }) as const;

it("a row of the task list has every question that the task asks", () => {
  const state = new ObservedState();
  state.apply([registerTeam(), registerWorker("w1", "b1")], 1);
  state.one(openTask("t", { assign: [pick(state, "t", 1, "alice", "w1")] }), 1_000);
  for (const n of [1, 2])
    state.one(intended(state, n, { name: "ask", question: `${n}?`, more: true }), 1_001);
  state.one({ type: "StepWaits", ...at(state), assign: [] }, 1_002);
  const task = state.tx.task("t");
  if (task === undefined) throw new Error("there is no task");
  expect(taskRow(state, task)).toMatchObject({
    waitingFor: { question: "1?" },
    alsoWaitingFor: [{ question: "2?" }],
  });
});

describe("the calls of a step", () => {
  it("are shown while the step waits, with the question to a person", async () => {
    const state = asking();
    const task = state.tx.task("t");
    if (task === undefined) throw new Error("there is no task");
    const view = await openStepView(state, task, 1, readBody);
    const waiting = {
      n: 3,
      name: "ask",
      step: 1,
      agent: "alice",
      question: "Refund 42?",
      choices: ["yes", "no"],
      schema: { type: "string" },
    };
    expect(view).toMatchObject({
      outcome: "open",
      agent: "alice",
      worker: "w1",
      attempt: 2,
      waitingFor: [waiting],
    });
    expect(view?.effects).toMatchObject([
      {
        name: "generate",
        state: "done",
        input: '{"prompt":"hi"}',
        usage: { tokensIn: 7, tokensOut: 2, costUsd: 0.5 },
      },
      {
        name: "tool:charge",
        state: "failed",
        error: { message: "refused" },
        endedAt: "1970-01-01T00:00:01.500Z",
      },
      { name: "ask", state: "waiting", question: "Refund 42?", choices: ["yes", "no"] },
    ]);
    expect(view?.effects[0]?.output).toMatchObject({
      text: "hello",
      at: "1970-01-01T00:00:00.000Z",
    });
    const failed = {
      attempt: 1,
      worker: "w1",
      error: { message: "refused" },
      stack: "Error: refused\n    at pay",
    };
    expect(view?.failedAttempts).toMatchObject([failed]);
    expect(taskRow(state, task).waitingFor).toMatchObject(waiting);
    expect(taskView(state, task, [], textOf).waitingFor).toMatchObject([
      { ...waiting, until: "1970-01-01T00:01:01.700Z" },
    ]);
    expect(await openStepView(state, task, 2, readBody)).toBeUndefined();
  });

  it("are shown after the step has ended, with the person who answered", async () => {
    const state = asking();
    state.one({ ...resolved("r"), assign: [pick(state, "t", 1, "alice", "w1")] }, 2_000);
    const event = {
      n: 4,
      event: "waiting",
      at: 1,
      step: 1,
      member: 0,
      agent: "alice",
      worker: "w1",
      attempt: 2,
      fence: 0,
      text: "ask",
    } as const;
    expect(streamEvent(state, "t", { ...event, effect: 3 }).data).toMatchObject({
      n: 3,
      question: "Refund 42?",
      effect: "ask",
    });
    const usage = { tokensIn: 7, tokensOut: 2, costUsd: 0.5 };
    state.one(
      finished(state, "t", { output: "paid", usage, next: { kind: "finish" }, assign: [] }),
      2_100,
    );
    const view = await stepDetailView(state, new Negotiations(state), "t", 1, readBody);
    expect(view?.effects?.at(-1)).toMatchObject({
      name: "ask",
      state: "done",
      output: "yes",
      answeredBy: "ann",
    });
    expect(view?.failedAttempts).toHaveLength(1);
    const asked = {
      step: 1,
      n: 3,
      agent: "alice",
      question: "Refund 42?",
      answer: "yes",
      answeredBy: "ann",
    };
    expect((await timelineView(state, "conversation-of-t"))?.tasks[0]).toMatchObject({
      usage,
      asked: [asked],
    });
    const task = state.tx.task("t");
    if (task === undefined) throw new Error("there is no task");
    expect(taskRow(state, task).usage).toEqual(usage);
    expect(createNotWaitingError(state, task, { n: 3 }).message).toBe(
      "the question was already answered by ann at 1970-01-01T00:00:02.000Z",
    );
    expect(createNotWaitingError(state, task, { n: 9 }).message).toBe("the task has completed");
  });

  it("include an output that is stored separately, or its beginning if it can't be read", async () => {
    const state = asking();
    state.one({ ...resolved("r"), assign: [pick(state, "t", 1, "alice", "w1")] }, 2_000);
    state.one(intended(state, 4, { name: "report" }), 2_100);
    const { head, ...body } = BODY;
    state.one(
      {
        type: "EffectDone",
        ...at(state),
        n: 4,
        outcome: { kind: "returned", value: head, body: { ...body, head } },
      },
      2_200,
    );
    const task = state.tx.task("t");
    if (task === undefined) throw new Error("there is no task");
    const shown = async (read: () => Promise<string>) =>
      (await openStepView(state, task, 1, read))?.effects.at(-1);
    expect(await shown(readBody)).toMatchObject({ output: { text: "long and whole" } });
    expect(await shown(() => Promise.reject(new Error("away")))).toMatchObject({
      output: head,
      outputBytes: 300_000,
    });
  });
});

describe("a recorded value", () => {
  const shown = (value: unknown): Json | undefined => shownValue(`devalue ${stringify(value)}`);

  it("is shown as JSON, whatever type it had in JavaScript", () => {
    expect(
      shown({ a: new Map([["b", 1n]]), c: new Set([undefined, Number.NaN]), d: new Uint8Array(3) }),
    ).toEqual({
      a: { b: "1" },
      c: [null, "NaN"],
      d: "3 bytes",
    });
    // These types are encoded as by a worker.
    expect(
      shownValue(
        'devalue [{"key":1,"cause":4},["Buffer",2],[3],"AQID",["Error",5],[6,7],"TypeError","no card"]',
      ),
    ).toEqual({
      key: "3 bytes",
      cause: "TypeError: no card",
    });
    const round: { self?: unknown } = {};
    round.self = round;
    expect(shown(round)).toEqual({ self: "(the same value again)" });
    expect([shownValue(""), shownValue("nothing"), shownValue("devalue nothing")]).toEqual([
      null,
      undefined,
      undefined,
    ]);
  });

  it("is not shown if it is too large", () => {
    let many: unknown = ["x"];
    for (let i = 0; i < 30; i++) many = [many, many];
    expect(shown(many)).toBeUndefined();
  });
});

describe("the answer to a question", () => {
  const refusal = (schema: object, answer: unknown): string => {
    try {
      checkAnswer({ schema: JSON.stringify(schema) }, JSON.stringify(answer));
      return "taken";
    } catch (error) {
      return (error as Error).message;
    }
  };

  it("is checked against the choices, and against a JSON Schema of any draft", () => {
    expect(() => checkAnswer({ choices: ["yes", "no"] }, '"maybe"')).toThrow(
      'the answer must be one of: "yes", "no"',
    );
    expect(() => checkAnswer({ choices: ["yes", "no"] }, '"no"')).not.toThrow();
    const schema = {
      type: "object",
      properties: { usd: { type: "number", maximum: 50 } },
      required: ["usd"],
      additionalProperties: false,
    };
    expect(
      refusal(
        { $schema: "https://json-schema.org/draft/2020-12/schema", ...schema },
        { usd: 51, to: 1 },
      ),
    ).toBe(
      'the answer does not fit: it must NOT have additional properties: "to"; usd must be <= 50',
    );
    expect(refusal({ $schema: "http://json-schema.org/draft-07/schema#", ...schema }, {})).toMatch(
      /must have required property 'usd'/,
    );
    expect(refusal({ type: "string", format: "date" }, "tomorrow")).toMatch(
      /must match format "date"/,
    );
    expect(refusal(schema, { usd: 50 })).toBe("taken");
  });

  it("is accepted if the schema can't be used", () => {
    expect(refusal({ type: "nonsense" }, 1)).toBe("taken");
    expect(refusal({ type: "string", pattern: "^(a+)+$" }, `${"a".repeat(40)}b`)).toBe("taken");
  });

  it("in plain text is converted to the type that the question expects", () => {
    const said = (
      rules: AnswerRules,
      text: string,
      question: string | null = "How many?",
    ): unknown => JSON.parse(parseChatText({ question, answer: rules }, text));
    const schema = (type: string): AnswerRules => ({ schema: JSON.stringify({ type }) });
    expect([said({}, "42"), said(schema("number"), "42"), said(schema("string"), "42")]).toEqual([
      "42",
      42,
      "42",
    ]);
    expect([
      said(schema("boolean"), "Yes"),
      said(schema("boolean"), "false"),
      said({ choices: ["Yes", "No"] }, "no"),
    ]).toEqual([true, false, "No"]);
    expect([said({}, '{"paid":true}', null), said({}, "the blue one", null)]).toEqual([
      { paid: true },
      "the blue one",
    ]);
    expect(() => said(schema("number"), "many")).toThrow(
      "the answer does not fit: it must be number",
    );
  });
});

it("shows a chat tool's result without its chunks", () => {
  const recorded = { output: { found: 1 }, "triad:chunks": [] };
  expect(shownValue(JSON.stringify(recorded))).toEqual({ found: 1 });
});
