/**
 * Compares the hand-written checks with the schemas. Whatever a check accepts, the schema must
 * accept with the same content, even after random changes.
 */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { z } from "zod";
import { commandSchema } from "../src/commands/commands.ts";
import { isDispatchBody, isHotMessage, isPlainCommand } from "../src/wire/hot-checks.ts";
import { dispatchBodySchema, messageSchema } from "../src/wire/messages.ts";
import { commandByType, dispatchBody, dispatchItem, result } from "./arbitraries.ts";

type Tree = { [name: string]: unknown } | unknown[];

const odd: fc.Arbitrary<unknown> = fc.oneof(
  fc.constantFrom<unknown>(
    null,
    true,
    -1,
    -0,
    1.5,
    2 ** 53,
    1e7,
    Number.NaN,
    Number.POSITIVE_INFINITY,
    "",
    "x y",
    "x".repeat(200_000),
    [],
    {},
  ),
  fc.uint8Array({ maxLength: 3 }).map((bytes) => Buffer.from(bytes)),
  fc.constant(Buffer.alloc(256)),
);

/** Replaces, removes or adds one field somewhere in the value. */
function changed(
  of: unknown,
  path: readonly number[],
  action: "replace" | "remove" | "add",
  value: unknown,
): unknown {
  const copy = structuredClone(of);
  let at = copy as Tree;
  for (const [depth, step] of path.entries()) {
    const names = Object.keys(at);
    const name = names[step % Math.max(1, names.length)] ?? "none";
    const next = (at as Record<string, unknown>)[name];
    if (
      depth + 1 < path.length &&
      typeof next === "object" &&
      next !== null &&
      !(next instanceof Uint8Array)
    ) {
      at = next as Tree;
      continue;
    }
    if (action === "add" && Array.isArray(at)) at.push(value);
    else if (action === "add") (at as Record<string, unknown>)["later"] = value;
    // An empty array has no element to change, and decoded arrays never have named properties.
    else if (Array.isArray(at) && at.length === 0) break;
    else if (action === "remove" && !Array.isArray(at)) delete at[name];
    else (at as Record<string, unknown>)[name] = value;
    break;
  }
  return copy;
}

const change = fc.tuple(
  fc.array(fc.nat({ max: 12 }), { minLength: 1, maxLength: 5 }),
  fc.constantFrom("replace" as const, "remove" as const, "add" as const),
  odd,
);

function holds<T>(
  value: fc.Arbitrary<T>,
  accepts: (value: unknown) => boolean,
  schema: z.ZodType,
): void {
  fc.assert(
    fc.property(value, fc.array(change, { maxLength: 3 }), (of, changes) => {
      const changedOf = changes.reduce<unknown>(
        (before, [path, action, odds]) => changed(before, path, action, odds),
        of,
      );
      const parsed = schema.safeParse(structuredClone(changedOf));
      const own = structuredClone(changedOf);
      if (!accepts(own)) return;
      expect(parsed.success).toBe(true);
      expect(own).toEqual(parsed.data);
    }),
    { numRuns: 400, endOnFailure: true },
  );
}

const EFFECT = { task: "t-1", step: 1, member: 0, fence: 256, n: 1 };
const CALL = {
  name: "findTrip",
  inputDigest: "ab",
  onDoubt: "ask",
  like: "cd",
  input: "{}",
  after: 0,
  asks: [2],
  toolCall: "call-1",
};
const INTENDED = {
  type: "EffectIntended",
  ...EFFECT,
  ...CALL,
  pinned: true,
  readOnly: true,
  undo: true,
  equality: { digest: "ef", rule: "once" },
};
const USAGE = { tokensIn: 1, tokensOut: 2, costUsd: 0.1 };
const DONE = {
  type: "EffectDone",
  ...EFFECT,
  outcome: { kind: "returned", value: "1" },
  serviceMs: 3.5,
  usage: USAGE,
  seq: 1,
  at: 5,
  request: { selection: "{}", texts: [{ text: "Be brief." }, { digest: "ab" }] },
};

describe("the hand-written checks", () => {
  it("accept no finished step that the schema refuses", () =>
    holds(commandByType.StepFinished, isPlainCommand, commandSchema));
  it("accept no effect that the schema refuses", () => {
    const JOINED = { ...INTENDED, done: [1, "7", 0.5, 3, 1_000, "api.example.com"] };
    expect([INTENDED, JOINED, DONE].map(isPlainCommand)).toEqual([true, true, true]);
    for (const effects of [
      fc.constantFrom<unknown>(INTENDED, JOINED, DONE),
      commandByType.EffectIntended,
      commandByType.EffectDone,
    ])
      holds<unknown>(effects, isPlainCommand, commandSchema);
  });
  it("leave half a character to the codec, which replaces it", () => {
    expect(isPlainCommand({ ...DONE, outcome: { kind: "returned", value: "\ud83d" } })).toBe(false);
  });
  it("accept no dispatch body that the schema refuses", () =>
    holds(dispatchBody, isDispatchBody, dispatchBodySchema));

  it("accept no message that the schema refuses", () => {
    const plain = fc.record(
      {
        outcome: fc.constant("ok"),
        task: fc.constantFrom("t-1", ""),
        index: fc.nat(),
        effect: fc.constant({ round: 0, parked: false }),
      },
      { requiredKeys: ["outcome"] },
    );
    const results = fc.record({
      kind: fc.constant("proposed"),
      results: fc.array(fc.oneof(result, plain), { maxLength: 3 }),
    });
    const steps = fc.record({
      kind: fc.constant("propose"),
      from: fc.constant("w1"),
      commands: fc.array(commandByType.StepFinished, { minLength: 1, maxLength: 2 }),
    });
    const dispatches = fc.record({
      kind: fc.constant("dispatch"),
      term: fc.nat(),
      leader: fc.constant("c1"),
      items: fc.array(dispatchItem, { minLength: 1, maxLength: 2 }),
    });
    for (const message of [results, steps, dispatches] as const)
      holds<unknown>(message, isHotMessage, messageSchema);
  });

  it("accept the usual messages, and turn their buffers into plain bytes", () => {
    const vector = Buffer.alloc(256, 7);
    const routing = {
      score: -1.5,
      runnerUp: null,
      candidates: [
        {
          agent: "ping",
          score: -1.5,
          parts: { time: -1, cost: 0, affinity: 0, quality: -0.5, incumbent: 0 },
        },
      ],
      reason: "named",
    };
    const pick = {
      task: "t-1",
      step: 2,
      member: 0,
      agent: "ping",
      worker: "w1",
      workerToken: 7,
      requires: { passing: 1 },
      routing,
    };
    const step = {
      type: "StepFinished",
      task: "t-1",
      step: 1,
      member: 0,
      fence: 256,
      output: "said",
      facts: { area: ["north"] },
      evidence: { vector, scale: 0.5 },
      usage: { tokensIn: 1, tokensOut: 2, costUsd: 0.1 },
      serviceMs: 3.5,
      next: { kind: "handoff", to: "ping" },
      assign: [pick],
    };
    expect(isPlainCommand(step)).toBe(true);
    expect(isPlainCommand({ ...step, round: "{}", goesOn: "round", files: [] })).toBe(true);
    expect(isPlainCommand({ ...step, files: [{}] })).toBe(false);
    expect(Object.getPrototypeOf(step.evidence.vector)).toBe(Uint8Array.prototype);
    expect([...step.evidence.vector]).toEqual([...vector]);
    const quality = {
      quality: 0.5,
      view: {
        factTokens: 1,
        textTokens: 1,
        factsShown: 1,
        factsLeftOut: 0,
        eventsShown: 1,
        eventsLeftOut: 0,
      },
    };
    expect(isPlainCommand({ ...step, ...quality, next: { kind: "finish" } })).toBe(true);
    expect(isHotMessage({ kind: "propose", from: "w1", commands: [step] })).toBe(true);
    expect(
      isHotMessage({
        kind: "proposed",
        results: [{ outcome: "ok", task: "t-1", index: 12 }, { outcome: "ok" }],
      }),
    ).toBe(true);
    const event = {
      seq: 1,
      prev: "",
      id: "a",
      type: "step",
      at: 1,
      task: "t-1",
      step: 1,
      by: "ping",
      text: "said",
      facts: { area: 1 },
    };
    const contents = {
      input: "in",
      requires: { passing: 1 },
      since: 0,
      facts: { area: 1 },
      events: [event],
      eventsTotal: 1,
      root: "a",
    };
    const body = {
      ...contents,
      context: Buffer.alloc(1024),
      deadlineAt: 5,
      budgetLeftUsd: 0.5,
      ensemble: false,
    };
    expect(isDispatchBody(body)).toBe(true);
    expect(isDispatchBody({ ...body, context: Buffer.alloc(0), terms: [0.2, 1, 0.2, null] })).toBe(
      true,
    );
    expect(Object.getPrototypeOf(body.context)).toBe(Uint8Array.prototype);
    const place = {
      no: 9,
      task: "t-1",
      step: 2,
      member: 0,
      fence: 512,
      attempt: 1,
      start: 1,
      alone: false,
      conversation: "c-1",
      agent: "ping",
    };
    const item = { ...place, body: Buffer.alloc(40) };
    expect(isHotMessage({ kind: "dispatch", term: 1, leader: "c1", items: [item] })).toBe(true);
    expect(Object.getPrototypeOf(item.body)).toBe(Uint8Array.prototype);
  });
});
