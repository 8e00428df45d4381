/**
 * A person writes, clicks, edits, regenerates and reloads at random. After each act, the opened
 * chat must equal what the page shows.
 */
import fc from "fast-check";
import { expect } from "vitest";
import { BODIES, type Site, StoredPage } from "./stored-page.ts";

const act = fc.record({
  does: fc.constantFrom(
    "write",
    "write",
    "write",
    "click",
    "click",
    "edit",
    "regenerate",
    "reload",
  ),
  word: fc.noBias(fc.nat()),
  at: fc.nat(),
});

export async function openedEqualsLive(
  site: Site,
  sends: keyof typeof BODIES,
  texts: readonly string[],
  numRuns = 4,
): Promise<void> {
  let chats = 0;
  const property = fc.asyncProperty(
    fc.array(act, { minLength: 12, maxLength: 12 }),
    async (acts) => {
      let page = new StoredPage(site, `${sends}-${++chats}`, sends);
      await page.sendMessage({
        parts: ["one ", "two"].map((text) => ({ type: "text", text })),
        metadata: { mood: "good" },
      });
      for (const { does, word, at } of acts) {
        const text = texts[word % texts.length] ?? "";
        const place = 2 * (at % (page.messages.length / 2));
        const before = structuredClone(page.messages);
        if (does === "write") await page.type(text);
        if (does === "click") await page.click(at % 2 === 0);
        if (does === "edit") await page.type(text, place);
        if (does === "regenerate")
          await page.regenerate({ messageId: page.messages[place + 1]?.id ?? "" });
        if (does === "reload") {
          page = new StoredPage(site, page.id, sends, (await site.open(page.id)).messages);
          await page.resumeStream();
        }
        // A typed answer can't be taken back. The chat stays as it was.
        if (page.error?.message.includes("can't be taken back") === true)
          page = new StoredPage(site, page.id, sends, before);
        expect(page.error).toBeUndefined();
        expect((await site.open(page.id)).messages).toEqual(page.shown);
      }
    },
  );
  await fc.assert(property, {
    seed: Number(process.env["SEED"] ?? 58) + Object.keys(BODIES).indexOf(sends),
    numRuns,
    endOnFailure: true,
  });
}
