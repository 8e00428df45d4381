/** A research runs in the background of examples/chat, while a user goes on in a real browser. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TaskRow, TriadClient } from "@triad/client";
import { eventually } from "@triad/testkit";
import { LOOKS } from "../../test/integration/support/page-browser.ts";
import { type ChatSite, Visitor } from "./chat-product.ts";
import type { Checks } from "./checks.ts";

const SLEEP = 'turn.sleep("15s")';
const STARTED = "I have started a research";
const RESULT = "The research is done";

/** Lets a research in the installed copy last until a signal with the name of its user. */
export function holdResearch(folder: string): void {
  const file = join(folder, "team.ts");
  const team = readFileSync(file, "utf8");
  assert(team.includes(SLEEP), `the example's team lacks ${SLEEP}`);
  writeFileSync(file, team.replace(SLEEP, 'turn.waitFor(turn.user ?? "")'));
}

export async function useResearch(site: ChatSite, checks: Checks): Promise<void> {
  const mistakes: string[] = [];
  const client = await TriadClient.connect({ urls: site.cluster.info.http });
  const stories: Readonly<Record<string, Story>> = {
    "a research goes on during a reload, and its result appears by itself": waitForResult,
    "a report that arrives during an answer follows that answer": finishDuringAnswer,
    "a report stays in the branch of its message after an edit": editFirstMessage,
    "deleting the chat removes its research": deleteChat,
  };
  for (const [n, [name, story]] of Object.entries(stories).entries())
    await checks.check(name, async () => {
      const user = `Eve${n + 1}`;
      const visitor = await Visitor.signIn(site, user, mistakes);
      await say(visitor, "Research reading lamps", STARTED);
      await story(visitor, new Research(client, user));
      await visitor.page.close();
    });
  await checks.check("those pages had no errors", async () => assert.deepEqual(mistakes, []));
}

type Story = (visitor: Visitor, research: Research) => Promise<void>;

/** The research of one user, as an operator sees it. */
class Research {
  private readonly client: TriadClient;
  private readonly user: string;

  constructor(client: TriadClient, user: string) {
    this.client = client;
    this.user = user;
  }

  async listTasks(): Promise<readonly TaskRow[]> {
    return (await this.client.tasks({ user: this.user })).tasks;
  }

  async finish(): Promise<void> {
    await this.client.signal(this.user, {});
  }

  async waitForReport(): Promise<void> {
    await eventually("the report has completed", async () =>
      (await this.listTasks()).some(({ reportOf, status }) => reportOf && status === "completed"),
    );
  }
}

/** Also waits for the end of the answer. */
async function say(visitor: Visitor, text: string, answer: string): Promise<void> {
  await visitor.say(text, answer);
  await waitUntilIdle(visitor);
}

const waitUntilIdle = ({ page }: Visitor): Promise<void> =>
  page.getByRole("button", { name: "Send", exact: true }).waitFor();

/** Asserts that the chat has exactly one message for each of these texts, in this order. */
async function assertMessages(visitor: Visitor, texts: readonly string[]): Promise<void> {
  await waitUntilIdle(visitor);
  const messages = await visitor.page.locator(".message").allTextContents();
  assert.deepEqual(
    messages.map((message, n) => (message.includes(texts[n] ?? message) ? texts[n] : message)),
    texts,
  );
}

async function waitForResult(eve: Visitor, research: Research): Promise<void> {
  await say(eve, "Thank you", "You are welcome.");
  await eve.page.reload();
  await eve.see("You are welcome.");
  await research.finish();
  await eve.see("does not flicker.");
  const messages = ["Research reading lamps", STARTED, "Thank you", "You are welcome.", RESULT];
  await assertMessages(eve, messages);
  assert.equal(await eve.answer.getByRole("button", { name: "Regenerate" }).count(), 0);
  for (const look of LOOKS) await eve.look("research", look);

  await say(eve, "What is my order?", "I don't know your order yet.");
  await eve.page.reload();
  await eve.see("I don't know your order yet.");
  await assertMessages(eve, [...messages, "What is my order?", "I don't know"]);
}

async function finishDuringAnswer(eve: Visitor, research: Research): Promise<void> {
  await eve.say("Hello", "I am a");
  await research.finish();
  await eve.see("does not flicker.");
  await assertMessages(eve, ["Research reading lamps", STARTED, "Hello", "for a refund.", RESULT]);
}

async function editFirstMessage(eve: Visitor, research: Research): Promise<void> {
  await eve.click("Edit", eve.page.locator(".message.user"));
  await eve.page.getByLabel("Edited message").fill("Thank you");
  await eve.click("Update");
  await eve.page.getByText("2 / 2").waitFor();
  await research.finish();
  await research.waitForReport();
  await eve.page.reload();
  await eve.see("You are welcome.");
  await assertMessages(eve, ["Thank you", "You are welcome."]);
  await eve.click("Previous version");
  await eve.see("does not flicker.");
  await assertMessages(eve, ["Research reading lamps", STARTED, RESULT]);
}

async function deleteChat(eve: Visitor, research: Research): Promise<void> {
  assert((await research.listTasks()).some(({ startedBy, endedAt }) => startedBy && !endedAt));
  await eve.list.getByText("Lamp research").hover();
  await eve.click("Delete");
  await eve.list.getByText("No chats yet.").waitFor();
  await eventually("no task is left", async () => (await research.listTasks()).length === 0);
}
