/**
 * Uses examples/chat in real browsers: Ada chats, the cluster restarts, and she goes on elsewhere.
 * Bob gets nothing of it.
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import { eventually, type TestCluster } from "@triad/testkit";
import type { Browser, Locator, Page } from "playwright-core";
import {
  LOOKS,
  type Look,
  overflow,
  violations,
  WIDE,
} from "../../test/integration/support/page-browser.ts";
import type { Checks } from "./checks.ts";

export interface ChatSite {
  readonly browser: Browser;
  readonly address: string;
  readonly cluster: TestCluster;
  /** Kills the coordinator that has got the latest message. */
  readonly killServing: () => void;
  readonly screenshots: string;
}

/** A browser of its own, with its own cookies and storage. */
export class Visitor {
  readonly page: Page;
  readonly answer: Locator;
  readonly list: Locator;
  private readonly site: ChatSite;

  private constructor(site: ChatSite, page: Page) {
    this.site = site;
    this.page = page;
    this.answer = page.locator(".message.assistant").last();
    this.list = page.getByRole("navigation");
  }

  static async signIn(site: ChatSite, name: string, mistakes: string[]): Promise<Visitor> {
    const page = await site.browser.newPage({ viewport: WIDE, reducedMotion: "reduce" });
    page.setDefaultTimeout(60_000);
    page.on("pageerror", (error) => mistakes.push(error.message));
    page.on(
      "console",
      (line) =>
        line.type() === "error" &&
        !line.text().startsWith("Failed to load") &&
        mistakes.push(line.text()),
    );
    page.on("dialog", (dialog) => void dialog.accept());
    const visitor = new Visitor(site, page);
    await page.goto(site.address);
    await page.getByLabel("Your name").fill(name);
    await visitor.look("sign-in");
    await visitor.click("Sign in");
    await page.getByText(`Hello, ${name}`).waitFor();
    return visitor;
  }

  click(name: string, within: Page | Locator = this.page): Promise<void> {
    return within.getByRole("button", { name, exact: true }).click();
  }

  see(text: string): Promise<void> {
    return this.answer.getByText(text).waitFor();
  }

  async say(text: string, answer: string): Promise<void> {
    await this.page.getByLabel("Message", { exact: true }).fill(text);
    await this.click("Send");
    await this.page.locator(".message.user").last().getByText(text, { exact: true }).waitFor();
    await this.see(answer);
  }

  /** Also checks that everybody can use what is shown. */
  async look(name: string, look: Look = WIDE): Promise<void> {
    const { page } = this;
    await Promise.all([
      page.setViewportSize(look),
      page.emulateMedia({ colorScheme: look.scheme }),
    ]);
    await page.screenshot({
      path: join(this.site.screenshots, `chat-${name}-${look.width}-${look.scheme}.png`),
    });
    assert.deepEqual([await violations(page, look), await overflow(page)], [[], 0]);
    await Promise.all([
      page.setViewportSize(WIDE),
      page.emulateMedia({ colorScheme: WIDE.scheme }),
    ]);
  }

  statusOf(method: string, path: string): Promise<number> {
    const init = {
      method,
      ...(method === "PATCH"
        ? { headers: { "content-type": "application/json" }, body: "{}" }
        : {}),
    };
    return this.page.evaluate(async ([url, own]) => (await fetch(url, own)).status, [
      path,
      init,
    ] as const);
  }
}

export async function useStoredChats(site: ChatSite, checks: Checks): Promise<void> {
  const mistakes: string[] = [];
  const phone = await Visitor.signIn(site, "Ada", mistakes);
  await checks.check("Ada chats, and the cluster restarts", async () => {
    await phone.look("new");
    await phone.say("Where is my lamp?", "arrives on Thursday");
    await phone.list.getByText("Lamp delivery").waitFor();
    await phone.say("Thank you", "You are welcome.");
    await phone.say("I want a refund", "needs your approval");
    assert.equal((await site.cluster.down()).code, 0);
    await site.cluster.up();
  });
  const laptop = await Visitor.signIn(site, "Ada", mistakes);
  await checks.check(
    "a second browser opens it with thoughts, sources, a picture and the approval",
    () => open(laptop),
  );
  const bob = await Visitor.signIn(site, "Bob", mistakes);
  await checks.check("Bob gets none of it", () => keepOut(bob, laptop));
  await checks.check("she approves, and edits a message without losing the facts", () =>
    edit(laptop, phone),
  );
  await checks.check("she renames, archives and deletes it", () => remove(site, laptop, phone));
  await checks.check("a reload, a killed coordinator, a question, a file and Stop", () =>
    interrupt(site, bob),
  );
  await checks.check("the pages stored nothing, and had no errors", async () => {
    const stored = async () =>
      localStorage.length + sessionStorage.length + (await indexedDB.databases()).length;
    assert.deepEqual(
      [await Promise.all([phone, laptop, bob].map(({ page }) => page.evaluate(stored))), mistakes],
      [[0, 0, 0], []],
    );
  });
}

async function open(ada: Visitor): Promise<void> {
  const { page } = ada;
  await ada.click("Lamp delivery");
  await ada.see("Refund needs your approval");
  await page.getByText("Thoughts").first().click();
  await page.getByText("I should find the order first.").waitFor();
  assert.equal(
    await page.getByRole("link", { name: "Shipping times" }).getAttribute("href"),
    "https://example.com/shipping",
  );
  await page.waitForFunction(
    () => document.querySelector<HTMLImageElement>(".picture")?.naturalWidth === 640,
  );
  await ada.look("opened", { ...WIDE, height: 1200 });
  for (const look of LOOKS.slice(1)) await ada.look("opened", look);
}

async function keepOut(bob: Visitor, { page }: Visitor): Promise<void> {
  const chat = `/api/chat/${new URL(page.url()).hash.slice(1)}`;
  const picture = (await page.locator(".picture").getAttribute("src")) ?? "";
  await bob.page.goto(page.url());
  await bob.page.reload();
  await Promise.all(
    ["No chats yet.", "Hello, Bob"].map((text) => bob.page.getByText(text).waitFor()),
  );
  const tries = [
    ...["GET", "PATCH", "DELETE"].map((method) => bob.statusOf(method, chat)),
    bob.statusOf("GET", picture),
  ];
  assert.deepEqual(
    await Promise.all([...tries, bob.statusOf("POST", `${chat}/stop`)]),
    [404, 404, 404, 404, 404],
  );
  assert.equal(await bob.statusOf("GET", `${chat}/stream`), 204);
}

async function edit(ada: Visitor, other: Visitor): Promise<void> {
  await ada.click("Approve");
  await Promise.all([ada.see("is paid back"), other.see("is paid back")]);
  await ada.click("Edit", ada.page.locator(".message.user").nth(1));
  await ada.page.getByLabel("Edited message").fill("What is my order?");
  await ada.look("editing");
  await ada.click("Update");
  await Promise.all([
    ada.see("talking about order A-1042"),
    other.see("talking about order A-1042"),
  ]);
  await ada.page.getByText("2 / 2").waitFor();
  assert.equal(await ada.page.locator(".message").count(), 4);
  await ada.look("edited");
  await ada.click("Regenerate", ada.answer);
  await ada.page.getByText("3 / 3").waitFor();
  await ada.click("Previous version");
  await ada.page.getByText("2 / 3").waitFor();
  await ada.click("Previous version");
  await ada.see("is paid back");
}

async function remove({ cluster }: ChatSite, ada: Visitor, other: Visitor): Promise<void> {
  await ada.click("Rename");
  await ada.page.getByLabel("Title").fill("My lamp");
  await ada.page.keyboard.press("Enter");
  await other.list.getByText("My lamp").waitFor();
  await ada.click("Archive");
  await ada.list.getByText("Archived").click();
  await ada.list.getByText("My lamp").hover();
  await ada.look("archived");
  await ada.click("Delete");
  await other.page.getByText("Hello, Ada").waitFor();
  const client = await TriadClient.connect({ urls: cluster.info.http });
  await eventually("no task is left", async () => (await client.tasks()).tasks.length === 0);
  await ada.page.reload();
  await ada.list.getByText("No chats yet.").waitFor();
  assert.equal(await ada.list.getByText("Archived").count(), 0);
}

async function interrupt({ killServing }: ChatSite, bob: Visitor): Promise<void> {
  const { page } = bob;
  const isWhole = async (): Promise<void> => {
    await bob.see("for a refund.");
    assert.match(
      (await bob.answer.textContent()) ?? "",
      /^I am a simulated model, and I write slowly\. Reload[^.]+\. Then[^.]+\.$/,
    );
  };
  await bob.say("Hello", "I am a");
  await page.reload();
  await isWhole();
  await bob.say("Hello again", "I am a");
  killServing();
  await isWhole();
  await bob.say("I want a refund", "Which order");
  await bob.click("bulbs");
  await bob.see("needs your approval");
  await bob.say("no", "Nothing was paid.");
  const [chooser] = await Promise.all([
    page.waitForEvent("filechooser"),
    bob.click("Attach a file"),
  ]);
  await chooser.setFiles({
    name: "note.txt",
    mimeType: "text/plain",
    buffer: Buffer.from("a note"),
  });
  await bob.say("Goodbye", "I am a");
  await bob.click("Stop");
  await page.getByRole("button", { name: "Send", exact: true }).waitFor();
  await page.reload();
  await bob.see("I am a");
  assert.equal(
    await bob.statusOf(
      "GET",
      (await page.getByRole("link", { name: "note.txt" }).getAttribute("href")) ?? "",
    ),
    200,
  );
  assert.equal(await page.locator(".message").count(), 10);
  await bob.look("stopped");
}
