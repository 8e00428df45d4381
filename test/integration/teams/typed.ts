/** Agents with a typed input. The previous release runs this team too. */
import { randomUUID } from "node:crypto";
import { defineAgent, defineTeam } from "@triad/agent-worker";
import { z } from "zod";

const order = defineAgent({
  name: "order",
  input: z.object({ item: z.string(), id: z.string().default(() => randomUUID()) }),
  async step(turn, { item, id }) {
    // Each entry has the id of the start that has made it.
    const ids: string[] = [];
    for (const part of ["packed", "sent", "delivered"]) {
      ids.push(await turn.effect(part, {}, () => id));
      await turn.waitFor(`${part}:${item}`);
    }
    return turn.finish({ output: [...ids, id] });
  },
});

const biller = defineAgent({
  name: "biller",
  input: z.object({ shop: z.string(), euros: z.number() }),
  step: (turn, { shop, euros }) => turn.finish({ output: `${shop.slice(0, 9)} owes ${euros}.` }),
});

const review = defineAgent({
  name: "review",
  step: (turn) => turn.handoff({ to: "biller", input: { shop: turn.input.repeat(1e5), euros: 5 } }),
});

export default defineTeam({ name: "typed", agents: [order, biller, review] });
