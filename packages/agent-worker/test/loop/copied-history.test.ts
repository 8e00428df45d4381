/**
 * Conversations that begin with the events of others: a called agent's, and a step that is tried
 * again.
 */
import { describe, expect, it } from "vitest";
import { z } from "zod";
import { defineAgent, defineTeam, defineTool } from "../../src/index.ts";
import { replayTask, type ScriptedAnswer, testConversation } from "../../src/testing.ts";
import { call, clusterOf, EXACT, MODEL, recorded } from "../support/replays.ts";

function start(model: readonly ScriptedAnswer[], fields: object = {}) {
  const about = { description: "Does what its name says.", inputSchema: z.object({}) };
  const find = defineTool({
    ...about,
    execute(_input, { facts }) {
      facts["record"] = "R-1";
      return "the kettle R-1";
    },
    undo: () => "closed",
  });
  const sell = defineTool({ ...about, needsApproval: true, execute: () => "sold" });
  const team = defineTeam({
    name: "desk",
    model: MODEL,
    entry: "lead",
    ...fields,
    agents: [
      defineAgent({
        name: "lead",
        capabilities: { lead: 1 },
        instructions: "Help.",
        tools: { find, sell },
        calls: ["records", "middle"],
        handoffs: ["middle"],
      }),
      defineAgent({
        name: "middle",
        instructions: "Pass on.",
        tools: { find },
        calls: ["records"],
        prepareStep: ({ stepNumber }) => ({ temperature: stepNumber }),
      }),
      defineAgent({
        name: "records",
        instructions: ({ facts }) => `Open: ${facts["record"]}.`,
        tools: { find },
      }),
    ],
  });
  const chat = testConversation(team, { model, user: "ann" });
  const readLastRequest = (name = "records"): string => {
    const { system, messages } = chat.modelRequests.findLast(({ agent }) => agent === name) ?? {};
    return JSON.stringify([system, messages]);
  };
  return { team, chat, readLastRequest };
}

const ASK = call("ask_records", { input: "Do it." });
const FINDS = [ASK, call("find"), "Found.", "Done."];
const ASKS = [ASK, "Yes.", "Done."];

describe("a called agent", () => {
  it("remembers its rounds and its facts, once, and in a replay too", async () => {
    const { team, chat, readLastRequest } = start([...FINDS, ...ASKS, ...ASKS]);
    await chat.say("Find.");
    await chat.say("Look.");
    const { task } = await chat.say("Sell.");
    expect(readLastRequest().match(/Open: R-1|the kettle R-1/g)).toHaveLength(2);
    expect(readLastRequest("lead")).not.toContain("R-1");
    expect(await replayTask(team, await recorded(chat, task))).toMatchObject(EXACT);
  });

  it("remembers below another called agent", async () => {
    const middle = call("ask_middle", { input: "Pass it on." });
    const { chat, readLastRequest } = start([middle, ...FINDS, "Done.", middle, ...ASKS, "Done."]);
    await chat.say("Find.");
    await chat.say("Sell.");
    expect(readLastRequest().match(/the kettle R-1|work ends here/g)).toHaveLength(2);
  });

  it("remembers only the calls before the point where its chat has branched", async () => {
    const { chat, readLastRequest } = start([ASK, "Before.", "Done.", ...FINDS, ...ASKS]);
    const cluster = clusterOf(chat);
    const send = (task: string, conversation: string, position: object): Promise<unknown> => {
      const place = {
        key: "k",
        list: "l",
        id: "chat",
        title: "",
        message: task,
        form: "{}",
        ...position,
      };
      const request = { conversation, input: "Go.", sender: { digest: task, chat: task, place } };
      cluster.leader.submit(task, request);
      return cluster.quiet();
    };
    await send("first", "trunk", {});
    const { events } = cluster.leader.state.conversation("trunk") ?? {};
    await send("second", "trunk", { head: "first" });
    await send("edit", "branch", { head: "second", after: { task: "first", events } });
    expect(readLastRequest()).toContain("Before.");
    expect(readLastRequest()).not.toContain("R-1");
  });

  it("gets the facts and the calls of the earlier rounds of an ensemble's member", async () => {
    const { chat, readLastRequest } = start([call("find"), ASK, "At first.", ...ASKS]);
    await chat.say("Find.", {
      requires: { lead: 1 },
      strategy: { kind: "ensemble", agents: 1, aggregate: "majority" },
    });
    expect(readLastRequest()).toMatch(/Open: R-1.*At first/);
  });

  it("learns that its work was undone", async () => {
    const { chat, readLastRequest } = start([...FINDS.slice(0, -1), call("sell"), ...ASKS]);
    await chat.say("Find.");
    await chat.cancel();
    await chat.say("Again.");
    expect(readLastRequest()).toMatch(/Open: undefined.*the kettle R-1.*undone.*work ends here/i);
  });

  it("begins anew for another user", async () => {
    const { chat, readLastRequest } = start([...FINDS, ...ASKS]);
    await chat.say("Find.");
    await chat.say("Sell.", { user: "bob" });
    expect(readLastRequest()).toContain("Sell.");
    expect(readLastRequest()).not.toContain("R-1");
  });
});

describe("`fromStep`", () => {
  it.each([1, 2, 3])("sends the request that step %i sent", async (step) => {
    const { chat } = start([
      call("find"),
      "Found.",
      call("transfer_to_middle"),
      call("find"),
      "Done.",
      "Later.",
      "Again.",
    ]);
    await chat.say("Find.", { files: { "list.txt": "a kettle" } });
    const { task } = await chat.say("More.");
    await chat.say("Later.");
    const { agent: to = "", key, messages } = chat.modelRequests[1 + step] ?? {};
    const cluster = clusterOf(chat);
    cluster.leader.submit("again", {
      conversation: "new",
      input: "More.",
      to,
      user: "ann",
      fromStep: { task, step },
    });
    await cluster.quiet();
    expect(cluster.leader.task("again").output).toBe("Again.");
    expect(chat.modelRequests.at(-1)).toMatchObject({ key, messages });
  });

  it.each([
    ["again", 9],
    ["again@other", 1],
  ])("refuses a step that task %s can't have", async (id, step) => {
    const { chat } = start(["Hello."]);
    const { task } = await chat.say("Hello.");
    expect(() =>
      clusterOf(chat).leader.submit(id, {
        conversation: id,
        input: "Hi.",
        fromStep: { task, step },
      }),
    ).toThrow("there is no step");
  });
});
