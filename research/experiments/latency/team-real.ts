/**
 * The team of `experiment latency --model`: identical agents that ask the same real model one short
 * question per step. TRIAD_LATENCY_MODEL is the model as an agent declares it. The task's input
 * sets the length of the chain, and whether the router or this file chooses the next agent.
 */
import { defineAgent, defineTeam, type TeamDefinition } from "@triad/agent-worker";
import { isNamed, OUTPUT_TOKENS_MAX, POOL, type RealOrder, SKILL } from "./real-order.ts";

const model = process.env["TRIAD_LATENCY_MODEL"];
if (model === undefined) throw new Error("TRIAD_LATENCY_MODEL is not set");
const nameOf = (place: number): string => `a${(place % POOL) + 1}`;
const placeOf = (name: string): number => Number(name.slice(1)) - 1;
const STEP_MS_MAX = 300_000;

const team: TeamDefinition = defineTeam({
  name: "latency-real",
  skills: [SKILL],
  agents: Array.from({ length: POOL }, (_, place) =>
    defineAgent({
      name: nameOf(place),
      prompt: { template: "Answer in a few words. {{input:text:required}}", version: 1 },
      capabilities: { [SKILL]: 0.9 },
      model,
      timeoutMs: STEP_MS_MAX,
      retry: { attempts: 2 },
      async step(turn) {
        const order = JSON.parse(turn.input) as RealOrder;
        const question = order.questions[turn.step - 1];
        if (question === undefined) return turn.finish({ output: "nothing was asked" });
        const { text } = await turn.generate({
          prompt: question,
          outputTokensMax: OUTPUT_TOKENS_MAX,
          temperature: 0,
        });
        if (turn.step === order.questions.length) return turn.finish({ output: text });
        return turn.handoff({
          output: text,
          ...(isNamed(order)
            ? { to: nameOf(placeOf(turn.agent) + 1) }
            : { requires: { [SKILL]: 1 } }),
        });
      },
    }),
  ),
});
export default team;
