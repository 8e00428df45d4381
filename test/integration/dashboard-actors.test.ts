/** The dashboard shows actors with their state, queue and timers. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser } from "playwright-core";
import { startTriad, type Triad } from "triad";
import { afterAll, beforeAll, expect, it } from "vitest";
import { START_MS } from "./support/orders-cluster.ts";
import {
  keepScreenshot,
  LOOKS,
  openPage,
  overflow,
  startBrowser,
  violations,
} from "./support/page-browser.ts";
import { cart, shelf } from "./teams/actors.ts";

const KEY = "<b>a/b?</b>";
const folder = mkdtempSync(join(tmpdir(), "triad-actors-"));
let triad: Triad;
let browser: Browser;

beforeAll(async () => {
  const team = join(import.meta.dirname, "teams/actors.ts");
  [browser, triad] = await Promise.all([
    startBrowser(),
    startTriad({ team, folder, threads: 1, log: "error" }),
  ]);
  const { client } = triad;
  await client.actor(cart, KEY).add({ item: "tea" });
  await client.actor(cart, KEY).addLater({ item: "milk", startAt: "2h" });
  await client.actor(shelf, "top").send.hold();
  for (let n = 0; n < 12; n++) await client.actor(shelf, "top").send.add({ item: `jar ${n}` });
}, START_MS);
afterAll(async () => {
  await browser?.close();
  await triad?.[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true, force: true });
}, START_MS);

it.each(LOOKS)("fits and is accessible at $width px in $scheme", async (look) => {
  await using one = await openPage(browser, `${triad.url}/#/actors`, look);
  const { page } = one;
  const check = async (name: string): Promise<void> => {
    await keepScreenshot(page, name, look);
    expect(await overflow(page)).toBeLessThanOrEqual(0);
    expect(await violations(page, look)).toEqual([]);
  };
  await page.getByRole("row", { name: /^shelf top .*hold 12/ }).waitFor();
  await check("actors");

  await page.getByRole("link", { name: `cart ${KEY}` }).click();
  await page.getByRole("row", { name: 'items ["tea"]' }).waitFor();
  await page.getByRole("row", { name: /^later in .* add {"item":"milk"}/ }).waitFor();
  await check("actor");
  expect(one.mistakes).toEqual([]);
});

it("finds an actor by its key, and follows its queue", async () => {
  await using one = await openPage(browser, `${triad.url}/#/actors`);
  const { page } = one;
  await page.getByRole("textbox", { name: "Name" }).fill("shelf");
  await page.getByRole("textbox", { name: "Key" }).fill("top");
  await page.getByRole("button", { name: "Find" }).click();
  await page.getByText("and 2 more messages").waitFor();
  await keepScreenshot(page, "actor-queue", LOOKS[0]!);

  await triad.client.signal("release:top");
  await page.getByText("No message is in the queue").waitFor();
  await page.getByRole("row", { name: /^items .*"jar 11"/ }).waitFor();

  await page.getByRole("link", { name: "All its messages" }).click();
  await page.getByRole("link", { name: "Actor shelf top" }).waitFor();
  await keepScreenshot(page, "actor-messages", LOOKS[0]!);
  expect(await page.getByRole("link", { name: "Continue conversation" }).count()).toBe(0);
  expect(one.mistakes).toEqual([]);
});
