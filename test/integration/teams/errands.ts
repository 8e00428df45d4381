/**
 * Agents that do what their input says, for tests of the client: hand on, stream text, return large
 * outputs, fail, wait, or ask.
 */
import { existsSync } from "node:fs";
import {
  defineAgent,
  defineChatAgent,
  defineTeam,
  type StepAgentOptions,
  type StepResult,
  type TeamDefinition,
  type Turn,
} from "@triad/agent-worker";
import { simulateReadableStream } from "ai";
import { largeText } from "../support/large-text.ts";

export type Errand =
  /** Each hop speaks at once, but ends only when the file `waitFor` exists. */
  | {
      readonly kind: "relay";
      readonly hops: number;
      readonly waitMs: number;
      readonly waitFor?: string;
    }
  | { readonly kind: "large"; readonly seed: string; readonly bytes: number }
  | { readonly kind: "fail" | "wait" | "ask" };

async function run(turn: Turn, other: string): Promise<StepResult> {
  const errand = JSON.parse(turn.input) as Errand;
  switch (errand.kind) {
    case "large":
      return turn.finish({ output: largeText(errand.seed, errand.bytes) });
    case "fail":
      return turn.finish({ output: 1n });
    case "ask":
      return turn.finish({ output: `heard ${await turn.ask("Which?")}` });
    case "wait":
      // Waits until the task is cancelled.
      return await new Promise((_, reject) =>
        turn.signal.addEventListener("abort", () => reject(turn.signal.reason)),
      );
    case "relay":
      turn.emit(`${turn.agent} `);
      turn.emit("speaks");
      await new Promise((resolve) => setTimeout(resolve, errand.waitMs));
      while (errand.waitFor !== undefined && !existsSync(errand.waitFor) && !turn.signal.aborted)
        await new Promise((resolve) => setTimeout(resolve, 20));
      return turn.step < errand.hops
        ? turn.handoff({ to: other, output: `hop ${turn.step}` })
        : turn.finish({ output: `hop ${turn.step}` });
  }
}

const agent = (name: string, other: string): StepAgentOptions =>
  defineAgent({
    name,
    prompt: { template: "{{input:text:required}}", version: 1 },
    capabilities: { errands: 0.9 },
    examples: ["run an errand"],
    retry: { attempts: 1 },
    step: (turn) => run(turn, other),
  });

const greeter = defineChatAgent({
  name: "greeter",
  chat: ({ turn }) =>
    simulateReadableStream({ chunks: [{ type: "data-context", data: turn.runtimeContext }] }),
});

const team: TeamDefinition = defineTeam({
  name: "errands",
  skills: ["errands"],
  agents: [agent("left", "right"), agent("right", "left"), greeter],
});
export default team;
