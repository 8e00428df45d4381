/** The team of `bench many-calls` and `bench run-tree`. An input is a number of calls. */
import { defineAgent, defineTeam, type Turn } from "@triad/agent-worker";

const AT_ONCE = 8;

function listCalls(turn: Turn): { to: string; input: string }[] {
  return Array.from({ length: Number(turn.input) }, (_, n) => ({ to: "clerk", input: `${n}` }));
}

export default defineTeam({
  name: "many-calls",
  agents: [
    defineAgent({
      name: "clerk",
      async step(turn) {
        await turn.effect("book", turn.input, () => "booked", { undo: () => undefined });
        return turn.finish({ output: `Seat ${turn.input} is booked.` });
      },
    }),
    defineAgent({
      name: "fan-out",
      async step(turn) {
        await turn.fanOut(listCalls(turn), { atOnce: AT_ONCE });
        return turn.finish({ output: "All are booked." });
      },
    }),
    defineAgent({
      name: "effects",
      async step(turn) {
        await Promise.all(
          listCalls(turn).map(({ input }) => turn.effect("book", input, () => "booked")),
        );
        return turn.finish({ output: "All are booked." });
      },
    }),
    defineAgent({
      name: "loop",
      async step(turn) {
        for (const { to, input } of listCalls(turn)) await turn.call(to, { input });
        return turn.finish({ output: "All are booked." });
      },
    }),
    defineAgent({
      name: "questions",
      async step(turn) {
        for (const { input } of listCalls(turn)) {
          for (let n = 0; n < 10; n++) await turn.effect("book", [input, n], () => "booked");
          await turn.ask(`Is row ${input} right?`);
        }
        return turn.finish({ output: "All are booked." });
      },
    }),
    defineAgent({
      name: "undo",
      retry: { attempts: 1 },
      async step(turn) {
        await turn.fanOut(listCalls(turn), { atOnce: AT_ONCE });
        throw new Error("The trip is off.");
      },
    }),
  ],
});
