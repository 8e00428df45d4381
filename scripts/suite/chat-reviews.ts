/**
 * A reviewer decides while a chat is open in a real browser. The same story runs on examples/chat
 * and on the samples of the guide of chat pages.
 */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import { eventually } from "@triad/testkit";
import { build } from "esbuild";
import type { Page, Request } from "playwright-core";
import { LOOKS } from "../../test/integration/support/page-browser.ts";
import { type ChatSite, Visitor } from "./chat-product.ts";
import type { Checks } from "./checks.ts";
import { readBlocks } from "./page-samples.ts";

interface Folders {
  readonly root: string;
  /** The installed copy of the example. */
  readonly folder: string;
}

/** The least page around the guide's hook, with the labels and classes of the example. */
const GUIDE_PAGE = `
import { useState } from "react";
import { createRoot } from "react-dom/client";
import { useReviewedChat } from "./reviewed-chat";

function Chat({ id, opened }) {
  const chat = useReviewedChat(id, opened);
  return (
    <form action={(form) => void chat.sendMessage({ text: form.get("text") })}>
      {chat.messages.map(({ id, role, parts }) => (
        <div key={id} className={"message " + role}>
          {parts.map((part, n) => <p key={n}>{part.text?.replaceAll("*", "")}</p>)}
        </div>
      ))}
      {chat.waitsForStaff && <p role="status">A reviewer is being asked</p>}
      <input name="text" aria-label="Message" />
      <button disabled={chat.status !== "ready"}>Send</button>
    </form>
  );
}

function App({ first }) {
  const [shown, setShown] = useState(first);
  return (
    <>
      <button onClick={() => setShown({ id: "new", opened: {} })}>New chat</button>
      <Chat key={shown.id} {...shown} />
    </>
  );
}

const root = createRoot(document.getElementById("app"));
fetch("/api/chat/guide")
  .then((response) => response.json())
  .then((opened) => root.render(<App first={{ id: "guide", opened }} />));
`;

export async function useReviews(site: ChatSite, folders: Folders, checks: Checks): Promise<void> {
  const mistakes: string[] = [];
  await checks.check("a reviewer decides, and the example shows the answer", async () => {
    const cleo = await Visitor.signIn(site, "Cleo", mistakes);
    await review(site, cleo, async () => {
      for (const look of LOOKS) await cleo.look("review", look);
    });
  });
  await checks.check("the guide's samples do so too", async () => {
    const dan = await Visitor.signIn(site, "Dan", mistakes);
    const body = await buildGuidePage(folders);
    await dan.page.route("**/page.js", (route) =>
      route.fulfill({ contentType: "text/javascript", body }),
    );
    await dan.page.reload();
    await review(site, dan, () =>
      dan.page.screenshot({ path: join(site.screenshots, "chat-guide.png") }),
    );
  });
  await checks.check("those pages had no errors", async () => assert.deepEqual(mistakes, []));
}

async function buildGuidePage({ root, folder }: Folders): Promise<string> {
  const blocks = readBlocks(root, "docs/connect/chat-pages.md");
  const resolveDir = join(folder, "page");
  const samples = { "follow-chat.ts": "followChat", "reviewed-chat.jsx": "useReviewedChat" };
  for (const [file, name] of Object.entries(samples)) {
    const block = blocks.find(({ text }) => text.includes(`function ${name}(`));
    writeFileSync(join(resolveDir, file), block?.text ?? assert.fail(`the guide lacks ${name}`));
  }
  const { outputFiles } = await build({
    stdin: { contents: GUIDE_PAGE, loader: "jsx", resolveDir },
    bundle: true,
    jsx: "automatic",
    write: false,
  });
  return outputFiles[0]?.text ?? "";
}

const isPoll = (request: Request): boolean => request.url().includes("since=");

/** The long polls that the page has open. */
function watchPolls(page: Page): ReadonlySet<Request> {
  const open = new Set<Request>();
  page.on("request", (request) => isPoll(request) && open.add(request));
  page.on("requestfinished", (request) => open.delete(request));
  page.on("requestfailed", (request) => open.delete(request));
  return open;
}

async function review(
  { cluster }: ChatSite,
  visitor: Visitor,
  photograph: () => Promise<unknown>,
): Promise<void> {
  const { page } = visitor;
  const client = await TriadClient.connect({ urls: cluster.info.http });
  const notice = page.getByRole("status").getByText("A reviewer is being asked");
  const request = async (text: string): Promise<void> => {
    await page.getByLabel("Message", { exact: true }).fill(text);
    await visitor.click("Send");
    await notice.waitFor();
  };
  const decide = async (answer: "yes" | "no"): Promise<void> => {
    await notice.waitFor();
    const findWaiting = async () => (await client.tasks({ status: ["waiting"] })).tasks[0];
    await eventually("a task waits", async () => (await findWaiting())?.waitingFor !== undefined);
    const { task, waitingFor } = (await findWaiting()) ?? assert.fail("no task waits");
    await client.answer(task, answer, { ...waitingFor });
  };
  /** Less than the 25 seconds after which a poll returns although the chat has not changed. */
  const seeAnswer = async (text: string): Promise<void> => {
    await page.getByText(text).waitFor({ timeout: 20_000 });
    await notice.waitFor({ state: "hidden" });
  };

  // Two reviews in a row.
  await request("Two vouchers, please");
  await decide("yes");
  await visitor.answer.getByText("I will ask a colleague.").nth(1).waitFor({ timeout: 20_000 });
  await decide("yes");
  await seeAnswer("20 euros");

  // Another message and a reload during the wait, and then a denial.
  await request("Another voucher?");
  await visitor.say("Thank you", "You are welcome.");
  await page.getByRole("button", { name: "Send", exact: true }).waitFor();
  await page.reload();
  await notice.waitFor();
  await photograph();
  await decide("no");
  await seeAnswer("I can't give you a voucher.");
  assert.equal(await page.locator(".message").count(), 6);

  // Polls fail: first the network, and then Triad restarts.
  const polls = watchPolls(page);
  await page.route(
    (url) => url.searchParams.has("since"),
    (route) => route.abort(),
    { times: 2 },
  );
  await request("One last voucher");
  assert.equal((await cluster.down()).code, 0);
  await cluster.up();
  await decide("yes");
  await page.getByText("10 euros").waitFor();
  await notice.waitFor({ state: "hidden" });
  assert.equal(await page.locator(".message").count(), 8);

  // Leaving the chat during a review ends its poll.
  await request("And a voucher for my son");
  await eventually("the page polls", () => polls.size > 0);
  await visitor.click("New chat");
  await notice.waitFor({ state: "hidden" });
  await eventually("the page has stopped polling", () => polls.size === 0);
  for (const { task } of (await client.tasks({ status: ["waiting"] })).tasks)
    await client.cancel(task);
}
