/** The order of a step's parts when the log's clock does not tell it. */
import { ASKED } from "@triad/protocol";
import { expect, it } from "vitest";
import type { HistoryReader } from "../../src/ports.ts";
import { CalledQuestions } from "../../src/protocols/parts/called-questions.ts";
import { RecordedStep } from "../../src/protocols/parts/recorded-step.ts";
import type { EffectRecord } from "../../src/rules/state/records/effect-records.ts";
import type { TaskRecord } from "../../src/rules/state/records/records.ts";

const TOOL_SEQ = 7;

function done(n: number, kind: "tool" | "data", value: object, seq: number): EffectRecord {
  return {
    n,
    name: "render",
    kind,
    inputDigest: "",
    onDoubt: "sameKey",
    question: null,
    round: 0,
    fence: 1,
    attempt: 1,
    state: "done",
    outcome: { kind: "returned", value: JSON.stringify(value) },
    startedAt: 1_000,
    endedAt: 1_000,
    seq,
  };
}

async function readScene(effects: readonly EffectRecord[], more: object = {}, isGuarded = false) {
  const state = { effects: () => effects } as unknown as HistoryReader;
  const task = {
    id: "t",
    steps: 1,
    phase: "ended",
    strategy: { kind: "single" },
    ...more,
  } as unknown as TaskRecord;
  const reading = {
    state,
    textOf: async () => "",
    called: new CalledQuestions(state),
    work: new Map(),
    concerned: new Set<string>(),
    isGuarded,
  };
  const { scene } = await RecordedStep.read(reading, task, 1);
  return scene;
}

it("puts a tool's result after the data that it has shown and before later data, all in one millisecond", async () => {
  const effects = [
    done(1, "tool", {}, TOOL_SEQ),
    done(2, "data", { name: "status", data: "begun", after: 0 }, TOOL_SEQ),
    done(3, "data", { name: "status", data: "ended", after: 0 }, TOOL_SEQ + 1),
    done(4, "data", { name: "status", data: "afterwards", after: TOOL_SEQ }, TOOL_SEQ + 2),
  ];
  const scene = await readScene(effects);
  expect(scene).toMatchObject([
    { type: "call" },
    { data: "begun" },
    { data: "ended" },
    { type: "result" },
    { data: "afterwards" },
  ]);
  expect(scene[1]).not.toHaveProperty("after");
});

it("with output guardrails, shows a call's input only once the tool has ended without asking", async () => {
  const listInputs = async (effect: EffectRecord, more?: object): Promise<unknown[]> =>
    (await readScene([{ ...effect, input: '{"text":"Hi"}' }], more, true)).flatMap((item) =>
      typeof item !== "string" && item.type === "call" ? [item.input] : [],
    );
  const running = { ...done(1, "tool", {}, TOOL_SEQ), state: "intended", outcome: null } as const;
  expect(await listInputs(running, { steps: 0, phase: "open", step: { n: 1 } })).toEqual([]);
  expect(await listInputs(done(1, "tool", {}, TOOL_SEQ))).toEqual([{ text: "Hi" }]);
  const asked = done(1, "tool", { [ASKED]: { kind: "question" } }, TOOL_SEQ);
  expect(await listInputs(asked)).toEqual([{}]);
});
