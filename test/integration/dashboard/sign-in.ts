/**
 * Tests the page for people who sign in at a provider, in a real Chromium: each sees only what is
 * theirs, and comes back to where they were.
 */
import type { TriadClient } from "@triad/client";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { openPage, startBrowser, violations } from "../support/page-browser.ts";
import { withoutRandomIds } from "../support/random-ids.ts";

export const PEOPLE = {
  olga: { roles: ["operate"], org: "*", email: "olga@example.com" },
  rita: { roles: ["read"], org: "acme", email: "rita@example.com" },
  sam: { roles: ["read", "answer", "accounting"], org: "acme", email: "sam@example.com" },
  nobody: { roles: ["accounting"], org: "acme" },
};

export interface SignInTests {
  readonly url: string;
  readonly owner: TriadClient;
}

/** The space acme must have a waiting task that asks "May secret-of-acme?". */
export function signInSuite(shared: () => SignInTests): void {
  let browser: Browser;
  beforeAll(async () => {
    browser = await startBrowser();
  });
  afterAll(() => browser?.close());

  const open = (hash: string) => openPage(browser, `${shared().url}/${hash}`);

  async function signIn(page: Page, name: keyof typeof PEOPLE): Promise<void> {
    await page.getByRole("button", { name: "Sign in" }).click();
    await page.getByRole("link", { name }).click();
  }

  describe("a person who signs in", () => {
    it("comes back to where they were, also after the session has ended, and can sign out", async () => {
      await using one = await open("#/tasks?status=waiting");
      const { page } = one;
      await page.getByRole("heading", { name: "Sign in" }).waitFor();
      expect(await violations(page)).toEqual([]);
      await signIn(page, "olga");
      await page.getByText("olga@example.com").waitFor();
      await page
        .getByText("May secret-of-beta")
        .or(page.getByText("secret-of-beta"))
        .first()
        .waitFor();
      expect(page.url()).toBe(`${shared().url}/#/tasks?status=waiting`);
      // A refused token is renewed without a word.
      await page.evaluate(() => sessionStorage.setItem("triad-token", "eyJh.e30.x"));
      await page.getByRole("link", { name: "Agents" }).click();
      await page
        .getByRole("table", { name: "Quality of each agent at each skill" })
        .or(page.getByRole("link", { name: "asker" }))
        .first()
        .waitFor();
      // The provider does not know the session any more, but still the person. The click follows at
      // once, because any request now ends the view.
      const asker = page.getByRole("link", { name: "asker" }).first();
      await asker.evaluate((link) => {
        const session = JSON.parse(sessionStorage.getItem("triad-session") ?? "");
        sessionStorage.setItem("triad-session", JSON.stringify({ ...session, refresh: "unknown" }));
        sessionStorage.setItem("triad-token", "eyJh.e30.x");
        link.dispatchEvent(new MouseEvent("click", { bubbles: true }));
      });
      await page.getByRole("button", { name: "Sign in" }).click();
      await page.getByRole("heading", { name: "asker", level: 1 }).waitFor();
      await page.getByRole("button", { name: "Sign out" }).click();
      await page.getByRole("button", { name: "Leave" }).click();
      await page.getByRole("heading", { name: "Sign in" }).waitFor();
      await signIn(page, "olga");
      await page.getByText("olga@example.com").waitFor();
      expect(one.mistakes).toEqual([]);
    });

    it("and may only read a space sees its questions and new tasks at once, and no buttons", async () => {
      await using one = await open("#/");
      const { page } = one;
      await signIn(page, "rita");
      await page.getByRole("heading", { name: "acme", level: 1 }).waitFor();
      await page.getByText("May secret-of-acme?").waitFor();
      expect(
        await page.getByRole("navigation", { name: "Views" }).getByRole("link").allTextContents(),
      ).toEqual([
        "Overview",
        expect.stringMatching(/^Inbox/),
        "Tasks",
        "Actors",
        "Schedules",
        "Usage",
      ]);
      expect(await page.getByRole("main").getByRole("button").count()).toBe(0);
      expect(await page.getByRole("main").getByRole("textbox").count()).toBe(0);
      expect(await violations(page)).toEqual([]);
      await shared().owner.submit({
        input: "seen-at-once",
        conversation: "seen@acme",
        to: "asker",
        deadlineMs: 3_600_000,
      });
      await page.getByText("May seen-at-once?").waitFor();
      await page.getByRole("link", { name: "seen-at-once" }).click();
      await page.getByText(/transcript intact/).waitFor();
      expect(await page.getByRole("button", { name: "Cancel" }).count()).toBe(0);
      expect(await page.getByRole("link", { name: "Continue conversation" }).count()).toBe(0);
      await page.getByRole("link", { name: "Tasks", exact: true }).click();
      await page.getByText(/tasks?, all shown/).waitFor();
      expect(
        withoutRandomIds(await page.getByRole("main").evaluate((main) => main.textContent)),
      ).not.toMatch(/beta|gamma/);
      await page.goto(`${shared().url}/#/agents`);
      await page.getByText("You may not see this page.").waitFor();
      expect(one.mistakes).toEqual([]);
    });

    it("and may answer is known by the provider's word", async () => {
      const { owner } = shared();
      const task = await owner.submit({
        input: "lend-a-pen",
        conversation: "pen@acme",
        to: "asker",
      });
      await using one = await open("#/conversations/pen@acme");
      const { page } = one;
      await signIn(page, "sam");
      await page
        .getByRole("group", { name: "asker asks: May lend-a-pen?" })
        .getByLabel("Your answer")
        .fill("yes");
      await page.getByRole("button", { name: "Answer" }).click();
      expect((await task.result()).output).toContain("heard yes");
      await page.getByRole("tree").getByText("answered by sam@example.com").waitFor();
      expect((await owner.auditLog())[0]).toMatchObject({
        who: "sam@example.com",
        did: "EffectResolved",
      });
      expect(one.mistakes).toEqual([]);
    });

    it("and has no rights learns why, and can use a key instead", async () => {
      await using one = await open("#/");
      const { page } = one;
      await signIn(page, "nobody");
      await page
        .getByText(
          /sub:nobody has no access: the claim "roles" of the token has none of the permissions/,
        )
        .waitFor();
      await page
        .getByLabel("Token")
        .fill(
          (await shared().owner.addKey({ name: "spare", can: ["read"], space: "beta" })).secret,
        );
      await page.getByRole("button", { name: "Open" }).click();
      await page.getByRole("heading", { name: "beta", level: 1 }).waitFor();
      expect(one.mistakes).toEqual([]);
    });
  });
}
