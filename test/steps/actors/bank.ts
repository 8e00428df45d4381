/** A bank of actors in the test kit, with access to the state of its cluster. */
import type { Command, Json } from "@triad/protocol";
import {
  defineActor,
  defineAgent,
  defineTeam,
  NonRetryableError,
  type TeamOptions,
  type Turn,
} from "triad";
import { type ConversationGiven, testConversation } from "triad/testing";
import { z } from "zod";
import type { MemoryCluster } from "../../../packages/agent-worker/src/testing/memory-cluster.ts";
import { findActor } from "../../../packages/coordinator/src/rules/state/features/actors/addresses.ts";

const euros = z.number().int().positive();

export const account = defineActor({
  name: "account",
  state: z.object({ balance: z.number().min(0).default(0) }),
  handlers: (on) => ({
    deposit: on({
      description: "Adds money.",
      inputSchema: z.object({ euros }),
      execute: (input, { state }) => (state.balance += input.euros),
    }),
    withdraw: on({
      description: "Takes money.",
      inputSchema: z.object({ euros }),
      needsApproval: (input) => input.euros > 60,
      execute(input, { state }) {
        if (state.balance < input.euros) throw new NonRetryableError("too little money");
        state.balance -= input.euros;
        return { taken: input.euros };
      },
      undo: (_, { state, result }) => (state.balance += result.taken),
    }),
    transfer: on({
      inputSchema: z.object({ to: z.string(), euros, asks: z.boolean().default(false) }),
      async execute({ to, euros, asks }, { state, turn }): Promise<void> {
        // It sends before it checks, because a handler that throws must send nothing.
        turn.actor(account, to).send.deposit({ euros });
        if (state.balance < euros) throw new NonRetryableError("too little money");
        if (asks) await turn.ask("Sure?");
        state.balance -= euros;
      },
    }),
    ping: on({
      inputSchema: z.object({ path: z.array(z.string()), signal: z.string().optional() }),
      async execute({ path: [next, ...path], signal }, { turn }): Promise<string> {
        if (signal !== undefined) await turn.waitFor(signal);
        return next === undefined ? "pong" : turn.actor(account, next).ping({ path });
      },
    }),
    corrupt: on({ execute: (_, { state }) => (state.balance = -1) }),
    close: on({ execute: (_, { clear }) => clear() }),
  }),
});

/** An agent that runs this code for each message. */
export const defineClerk = (work: (turn: Turn) => unknown) =>
  defineAgent({
    name: "clerk",
    retry: { attempts: 1 },
    step: async (turn) => turn.finish({ output: JSON.stringify((await work(turn)) ?? null) }),
  });

export const call = (name: string, input: Json = {}) => ({ calls: [{ name, input }] });

export function openBank(
  agents: TeamOptions["agents"] = [],
  given: ConversationGiven = {},
  team: Partial<TeamOptions> = {},
) {
  const options = { name: "bank", model: "openai:mock", agents: [...agents, account], ...team };
  const chat = testConversation(defineTeam(options), given);
  const { cluster } = chat as unknown as { readonly cluster: MemoryCluster };
  const { leader } = cluster;
  const apply = async (command: Command): Promise<void> => {
    leader.demand(command);
    await cluster.quiet();
  };
  return {
    chat,
    cluster,
    leader,
    apply,
    find: (name: string, key: string) => findActor(leader.state, "", { name, key }),
    balanceOf: async (key: string) => (await chat.actor(account, key).state()).balance,
    listKeys: (table: string) => [...leader.state.list(`${table}/`).keys()],
    /** Removes all that a retention of no time lets go. */
    async expire(): Promise<void> {
      await apply({ type: "SetConfig", retentionMs: 0, keyTtlMs: 0 });
      for (let count = 0; count < 20; count++) await apply({ type: "Tick" });
      await apply({ type: "SetConfig", retentionMs: Number.MAX_SAFE_INTEGER });
    },
    async forget(conversation: string, user?: string): Promise<void> {
      await apply({ type: "ForgetConversation", conversation, ...(user && { user }) });
      for (let count = 0; count < 20; count++) await apply({ type: "Tick" });
    },
  };
}
