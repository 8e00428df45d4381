/** The team of `bench jobs`. The input of each job is its size. */
import { defineAgent, defineTeam, type Turn } from "@triad/agent-worker";

const listNumbers = (turn: Turn): number[] =>
  Array.from({ length: Number(turn.input) }, (_, n) => n);
const save = (turn: Turn, n: number): Promise<object> =>
  turn.effect("save", n, () => ({ id: n, status: "saved" }));

export default defineTeam({
  name: "jobs",
  agents: [
    defineAgent({
      name: "counter",
      step: (turn) => turn.finish({ output: String(turn.input.length) }),
    }),
    defineAgent({ name: "chat", step: (turn) => turn.finish({ output: "Hello." }) }),
    defineAgent({
      name: "indexer",
      async step(turn) {
        // The question is the last effect, and its answer makes the step replay the others.
        for (const n of listNumbers(turn).slice(1)) await save(turn, n);
        await turn.ask("Publish the index?");
        return turn.finish({ output: turn.input });
      },
    }),
    defineAgent({
      name: "parallel",
      async step(turn) {
        const saved = await Promise.all(listNumbers(turn).map((n) => save(turn, n)));
        return turn.finish({ output: String(saved.length) });
      },
    }),
    defineAgent({
      name: "lead",
      async step(turn) {
        const calls = listNumbers(turn).map((n) => ({ to: "counter", input: `page ${n}` }));
        return turn.finish({ output: String((await turn.fanOut(calls)).length) });
      },
    }),
  ],
});
