/** The airline of rounds.ts, with titles for its chats, and an agent with a workspace. */
import { defineAgent, defineTeam } from "@triad/agent-worker";
import { airline } from "./rounds.ts";

/** Adds each message to the user's file, and answers with that file. */
const notes = defineAgent({
  name: "notes",
  async step(turn) {
    const text = `${await turn.workspace.read("note.txt")}, ${turn.input}`;
    await turn.workspace.write("note.txt", text);
    return turn.finish({ output: text });
  },
});

/** Fails with an error that no page should read. */
const broken = defineAgent({
  name: "broken",
  retry: { attempts: 1 },
  step() {
    throw new Error("select fraud_score");
  },
});

const priced = defineAgent({
  name: "priced",
  instructions: "You are priced.",
  price: { inputUsdPerMillion: 1_000_000, outputUsdPerMillion: 0 },
});

/** Pays for a subagent, and gives an answer that is stored in chunks. */
const wordy = defineAgent({
  name: "wordy",
  async step(turn) {
    await turn.call("priced", { input: "red" });
    return turn.finish({ output: `${"word ".repeat(40_000)}finale` });
  },
});

const sleepy = defineAgent({
  name: "sleepy",
  async step(turn) {
    if (turn.input === "remind me") await turn.sleep("1h");
    return turn.finish({ output: `heard ${turn.input}` });
  },
});

export default defineTeam({
  ...airline,
  agents: [...airline.agents, notes, broken, priced, wordy, sleepy],
  chats: { retention: "365d", title: true },
});
