/** A chat agent's tools reach actors. Regenerate answers the same message, so it changes nothing twice. */
import type { ToolCallContext } from "triad";
import { describe, expect, test, vi } from "vitest";
import { z } from "zod";
import type { MemoryCluster } from "../../../packages/agent-worker/src/testing/memory-cluster.ts";
import { openScene } from "../chat-scene.ts";
import { account, call } from "./bank.ts";

const inputSchema = z.object({ euros: z.number() });
const reach = (turn: ToolCallContext["turn"]) => turn.actor(account, "ada");
type Input = z.infer<typeof inputSchema>;

const TOOLS = {
  ...account.toTools(() => "ada"),
  calls: {
    inputSchema,
    effect: false,
    execute: (input: Input, { turn }: ToolCallContext) => reach(turn).deposit(input),
  },
  sends: {
    inputSchema,
    execute: (input: Input, { turn }: ToolCallContext) => reach(turn).send.deposit(input),
  },
};

/** As `client.runChat` does, this stores the browser's id of each message. Regenerate repeats an id. */
function nameMessages({ leader }: MemoryCluster, getId: (task: string) => string): void {
  const demand = leader.demand.bind(leader);
  let head: string | undefined;
  vi.spyOn(leader, "demand").mockImplementation((command) => {
    if (command.type !== "OpenTask" || command.chatRequest === undefined) return demand(command);
    const { task } = command;
    const chat = { key: "chat", list: "chats", id: "chat", title: "", ...(head && { head }) };
    const place = { ...chat, message: getId(task), form: '{"parts":[]}' };
    head = task;
    return demand({ ...command, sender: { digest: task, chat: task, place } });
  });
}

describe.each(["account_deposit", "calls"])("the tool %s", (tool) => {
  /** Returns the balance after each answer. @param answers the euros of each answer's calls */
  async function answer(
    answers: readonly (readonly number[])[],
    isRegenerate: boolean,
    crashes = false,
  ) {
    const { conversation, cluster } = openScene({
      agents: [account],
      model: answers.flatMap((amounts) => [
        ...amounts.map((euros) => call(tool, { euros })),
        ...(crashes ? [call("crash")] : []),
        "Done.",
      ]),
      tools: ({ crash }) => ({ ...TOOLS, crash: { inputSchema: z.object({}), execute: crash } }),
    });
    nameMessages(cluster, (task) => (isRegenerate ? "message" : task));
    const balances: number[] = [];
    for (const _ of answers) {
      const reply = await conversation.say("Pay.", {
        to: "assistant",
        body: {},
        ...(isRegenerate && { messages: [] }),
      });
      expect(reply).toMatchObject({ status: "completed" });
      balances.push((await conversation.actor(account, "ada").state()).balance);
    }
    return balances;
  }

  test("acts once, however often the user regenerates", async () => {
    expect(await answer([[5], [5], [5]], true)).toEqual([5, 5, 5]);
  });

  test("acts again for the next message", async () => {
    expect(await answer([[5], [5]], false)).toEqual([5, 10]);
  });

  test("acts for each further or different call of a regenerated answer", async () => {
    expect(await answer([[5], [5, 5], [5, 5, 1]], true)).toEqual([5, 10, 11]);
  });

  test("acts once after a crash", async () => {
    expect(await answer([[5], [5]], true, true)).toEqual([5, 5]);
  });
});

test("a send is rejected, because Stop would drop it after its result is saved", async () => {
  const { conversation } = openScene({
    agents: [account],
    model: [call("sends", { euros: 5 }), "Done."],
    tools: () => TOOLS,
  });
  const { error } = await conversation.say("Pay.", { to: "assistant", body: {} });
  expect(error?.message).toContain("call the handler instead");
  expect(await conversation.actor(account, "ada").state()).toEqual({ balance: 0 });
});
