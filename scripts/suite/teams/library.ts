/**
 * A team for the checks of an installed project. It needs no model, and imports only `triad`, so it
 * also runs far from any node_modules.
 */
import { defineAgent, defineTeam } from "triad";

const finder = defineAgent({
  name: "finder",
  prompt: {
    template: "You find books for readers.\nKnown: {{facts:json}}\nReader: {{input:text:required}}",
    version: 1,
  },
  capabilities: { find: 0.9 },
  examples: ["a book about bees", "do you have Dracula?"],
  step: (turn) =>
    turn.handoff({
      requires: { lend: 1 },
      output: `Found something on "${turn.input}".`,
      facts: { book: turn.input },
    }),
});

const lender = defineAgent({
  name: "lender",
  prompt: {
    template: "You lend books.\nKnown: {{facts:json}}\nReader: {{input:text:required}}",
    version: 1,
  },
  capabilities: { lend: 0.9 },
  async step(turn) {
    const due = await turn.effect("stamp", { book: turn.facts["book"] }, () =>
      new Date(Date.now() + 21 * 24 * 3_600_000).toDateString(),
    );
    return turn.finish({
      output: `Take ${turn.facts["book"]} with you; back by ${due}.`,
      facts: { due },
    });
  },
});

export default defineTeam({
  name: "library",
  skills: ["find", "lend"],
  agents: [finder, lender],
});
