/** The warning about an agent whose places are taken by steps that wait for a model. */
import { expect, test } from "vitest";
import { defineAgent, defineTeam, manifestOf } from "../../src/index.ts";
import type { EffectCommand } from "../../src/ports.ts";
import { FullAgents } from "../../src/process/pool/full-agents.ts";
import { createHeldStep, type HeldStep } from "../../src/process/pool/held-step.ts";
import { itemOf } from "../support/make.ts";

test.each([
  { what: "40 steps wait for a model", steps: 40, warnings: 1 },
  { what: "a place is free", steps: 15, warnings: 0 },
  { what: "the model has answered", steps: 16, isAnswered: true, warnings: 0 },
  { what: "they wait for tools", steps: 16, name: "tool:read", warnings: 0 },
  { what: "the author chose a number", steps: 16, concurrency: 20, warnings: 0 },
])(
  "$warnings warnings if $what",
  ({ steps, warnings, isAnswered = false, name = "generate", concurrency = 16 }) => {
    const agent = defineAgent({
      name: "clerk",
      prompt: { template: "a" },
      concurrency,
      step: (turn) => turn.finish(),
    });
    const said: string[] = [];
    const full = new FullAgents(
      manifestOf(defineTeam({ name: "desk", agents: [agent] })),
      (_, message) => said.push(message),
    );
    const held = new Map<number, HeldStep>();
    for (let fence = 1; fence <= steps; fence++) {
      const step = createHeldStep(itemOf(fence, "clerk", "hello"));
      full.recorded(
        { type: "EffectIntended", n: 1, name } as EffectCommand,
        step,
        held.set(fence, step),
      );
      if (isAnswered) full.recorded({ type: "EffectDone", n: 1 } as EffectCommand, step, held);
    }
    expect(said).toEqual(
      Array.from({ length: warnings }, () =>
        expect.stringMatching(/"clerk".*`concurrency`.*`instructions`.*hand-written-steps\.md/),
      ),
    );
  },
);
