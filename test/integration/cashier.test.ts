/** Held idempotency keys, and the shown calls of a step, as clients meet them over HTTP. */
import { runCli } from "@triad/testkit";
import { expect, test } from "vitest";
import { HttpBank } from "../steps/http-bank.ts";
import { House, TOKEN } from "./protocols/house.ts";

const house = new House({ team: "cashier.ts" });

/** Sends only the last message, like a client that has shortened its history. */
async function say(chat: string, content: string, user = "ada"): Promise<void> {
  const response = await house.fetchWith(TOKEN)(`${house.url}/v1/chat/completions`, {
    method: "POST",
    headers: { "content-type": "application/json", "Triad-Chat": chat, "Triad-User": user },
    body: JSON.stringify({ model: "triad", messages: [{ role: "user", content }] }),
  });
  expect(response.status, await response.text()).toBe(200);
}

async function runTriad(...args: string[]): Promise<string> {
  const result = await runCli([...args, "--url", house.url], {
    cwd: house.folder,
    timeoutMs: 120_000,
    env: { TRIAD_API_TOKEN: TOKEN },
  });
  expect(result.code, result.stderr).toBe(0);
  return result.stdout;
}

test("a chat with an id keeps a key when its history changes, but not for another user", async () => {
  const bank = await HttpBank.start(504);
  await say("shortened", `pay ${bank.url}`);
  await say("shortened", "hello");
  await say("shortened", `pay ${bank.url} please`);
  expect([bank.keys.length, bank.payments.length]).toEqual([2, 1]);
  await say("shortened", `pay ${bank.url}`, "bob");
  expect(bank.payments).toHaveLength(2);
});

test("the command that `triad tasks free-key` prints frees the key", async () => {
  const bank = await HttpBank.start(500);
  await say("freed", `pay ${bank.url}/freed`);
  bank.fault = undefined;
  const [{ task = "" } = {}] = (await house.owner.tasks({ q: "/freed" })).tasks;
  const [, command = ""] =
    /To free it: triad (.*)/.exec(await runTriad("tasks", "free-key", task)) ?? [];
  await runTriad(...command.split(" "));
  await say("freed", `pay ${bank.url}/freed again`);
  expect(bank.payments).toHaveLength(1);
});

async function streamChat(id: string, agent: string, text: string): Promise<string> {
  const messages = [{ id: "1", role: "user" as const, parts: [{ type: "text" as const, text }] }];
  let streamed = "";
  for await (const chunk of await house.owner.streamChat({ id, user: "ada", agent, messages }))
    streamed += JSON.stringify(chunk);
  return streamed;
}

test("a page sees the calls of a step only if its author shows them", async () => {
  expect(await streamChat("open", "open", "Go.")).toMatch(/NOTES.*A report/);
  expect(await streamChat("quiet", "quiet", "Go.")).not.toContain("NOTES");
});

test("an export escapes the characters at which readers end a line", async () => {
  await streamChat("separators", "quiet", "one\u2028two");
  const exported = await house.fetchWith(TOKEN)(`${house.url}/v1/chats/export`);
  expect(await exported.text()).toContain("one\\u2028two");
  expect(await runTriad("chats", "export")).toContain("one\\u2028two");
});
