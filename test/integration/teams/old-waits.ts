/** Under 1.1.0, this team has the behaviour of 0.5.0, because it has no `defaults`. */
import { appendFileSync } from "node:fs";
import { defineAgent, defineTeam } from "@triad/agent-worker";

const note = (line: string): void => appendFileSync(process.env["BANK"] ?? "", `${line}\n`);

const cashier = defineAgent({
  name: "cashier",
  internal: true,
  async step(turn) {
    await turn.effect("pay", turn.input, () => note(`paid ${turn.input}`), {
      undo: () => note(`refunded ${turn.input}`),
    });
    return turn.finish({ output: "paid" });
  },
});

const desk = defineAgent({
  name: "desk",
  async step(turn) {
    await turn.call("cashier", { input: turn.input });
    const answer = await turn.ask("Shall we ship it?", { inChat: true });
    return turn.finish({ output: `${turn.input}: ${answer}` });
  },
});

export default defineTeam({
  name: "shop",
  entry: "desk",
  chats: { retention: "30d" },
  agents: [desk, cashier],
});
