/** A shop with actors of each kind, and a clerk whose input says which one it calls. */
import { createOpenAICompatible } from "@ai-sdk/openai-compatible";
import { defineActor, defineAgent, defineTeam, NonRetryableError } from "triad";
import { z } from "zod";

const item = z.object({ item: z.string() });
const state = z.object({ items: z.array(z.string()).default([]) });

/** Each user has one. */
export const cart = defineActor({
  name: "cart",
  ofUser: true,
  state,
  handlers: (on) => ({
    add: on({ inputSchema: item, execute: (input, { state }) => state.items.push(input.item) }),
    addLater: on({
      inputSchema: item.extend({ startAt: z.string() }),
      execute: ({ startAt, ...input }, { turn }) =>
        turn.setTimer("later", { startAt, handler: "add", input }),
    }),
    tick: on({
      execute: (_, { turn }) =>
        turn.setTimer("tick", { every: "1s", handler: "add", input: { item: "tick" } }),
    }),
  }),
});

/** All users share these. */
export const shelf = defineActor({
  name: "shelf",
  state,
  handlers: (on) => ({
    add: on({
      inputSchema: item,
      execute: (input, { state }) => state.items.push(input.item),
      undo: (input, { state }) => state.items.splice(state.items.indexOf(input.item), 1),
    }),
    echo: on({ inputSchema: item, execute: (input) => input.item }),
    hold: on({ execute: (_, { key, turn }) => turn.waitFor(`release:${key}`) }),
    confirm: on({ needsApproval: true, answeredBy: "user", execute: () => "confirmed" }),
    fail: on({
      execute(): void {
        throw new NonRetryableError("the shelf is broken");
      },
    }),
  }),
});

export const vault = defineActor({
  name: "vault",
  internal: true,
  state,
  handlers: (on) => ({ add: on({ execute: (_, { state }) => state.items.push("gold") }) }),
});

export const concierge = defineAgent({ name: "concierge", instructions: "Greet the guest." });

const clerk = defineAgent({
  name: "clerk",
  async step(turn) {
    const [order, key = "", item = "thing"] = turn.input.split(" ");
    const actor = turn.actor(shelf, key || "none");
    if (order === "send") actor.send.add({ item });
    if (order === "call" || order === "wait") await actor.add({ item });
    if (order === "wait") await turn.waitFor("never");
    if (order === "vault") await turn.actor(vault, key).add();
    if (order === "remind") turn.setTimer("pills", { startAt: "2h", input: key });
    return turn.finish({ output: order === "confirm" ? await actor.confirm() : "done" });
  },
});

export default defineTeam({
  name: "shop",
  model: createOpenAICompatible({ name: "own", baseURL: process.env["MODEL_URL"] ?? "" })("mock"),
  memory: true,
  agents: [clerk, concierge, cart, shelf, vault],
});
