/** A clerk that waits for the payment of the invoice that its input names. */
import { defineAgent, defineTeam } from "@triad/agent-worker";
import { z } from "zod";

const schema = z.object({ euros: z.number() });

const clerk = defineAgent({
  name: "clerk",
  prompt: { template: "{{input:text}}", version: 1 },
  async step(turn) {
    const deadline = turn.input === "urgent" ? 50 : "3d";
    const paid = await turn.waitFor(turn.input, { schema, deadline, otherwise: null });
    return turn.finish({ output: paid === null ? "unpaid" : `paid ${paid.euros}` });
  },
});

export default defineTeam({ name: "invoices", agents: [clerk] });
