/** The lead's way depends on the order of its results. A sleep at its end causes a replay. */
import { setTimeout as pause } from "node:timers/promises";
import { defineAgent, defineTeam, type Turn } from "triad";

export interface Race {
  /** Each lane makes its calls one after the other. */
  readonly lanes: readonly (readonly { readonly kind: string; readonly ms: number }[])[];
  readonly fails?: boolean;
}

const starts = new Map<string, number>();
const undone: string[] = [];

function makeCall(turn: Turn, kind: string, ms: number, id: string): Promise<unknown> {
  if (kind === "sleep") return turn.sleep(ms + 1);
  if (kind === "effect") return turn.effect("wait", id, () => pause(ms));
  return turn.call("runner", { input: `${ms} ${id}` });
}

export default defineTeam({
  name: "racing",
  agents: [
    defineAgent({
      name: "runner",
      async step(turn) {
        await turn.effect("run", {}, () => pause(Number.parseInt(turn.input, 10)), {
          undo: () => void undone.push(turn.input),
        });
        return turn.finish({ output: "Here." });
      },
    }),
    defineAgent({
      name: "lead",
      retry: { attempts: 1 },
      async step(turn) {
        starts.set(turn.task, (starts.get(turn.task) ?? 0) + 1);
        const { lanes, fails } = JSON.parse(turn.input) as Race;
        const order: string[] = [];
        const running = lanes.map(async (calls, lane) => {
          for (const [index, { kind, ms }] of calls.entries()) {
            await makeCall(turn, kind, ms, `${lane}.${index}`);
            order.push(`${lane}.${index}`);
          }
          return `lane ${lane} wins`;
        });
        order.push(await Promise.race(running));
        await Promise.all(running);
        if (fails) throw new Error("The race is void.");
        const first = await turn.effect("note", {}, () => order);
        await turn.sleep(500);
        return turn.finish({ output: JSON.stringify({ first, replayed: order }) });
      },
    }),
    defineAgent({
      name: "counter",
      step: (turn) =>
        turn.finish({ output: JSON.stringify({ starts: starts.get(turn.input), undone }) }),
    }),
  ],
});
