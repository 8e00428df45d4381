/** A person uses the same application with and without Triad. Providers and pages must get the same. */
import type { TriadClient } from "@triad/client";
import fc from "fast-check";
import { expect, onTestFinished, vi } from "vitest";
import { FEATURES, type Settings } from "../teams/chat-app.ts";
import { AppPage } from "./app-page.ts";

const PICTURE = `data:image/png;base64,iVBORw0KGgoA${"AAAA".repeat(9_000)}`;

const ACTS = {
  say: ({ chat }) => chat.sendMessage({ text: 'Say "ü"\n\u2028\ud83d.' }),
  picture: ({ chat }) =>
    chat.sendMessage({
      text: "Look.",
      files: [{ type: "file", mediaType: "image/png", url: PICTURE }],
    }),
  edit: ({ chat }) =>
    chat.sendMessage({
      text: "No.",
      messageId: chat.messages.findLast(({ role }) => role === "user")?.id ?? "",
    }),
  regenerate: ({ chat }) => chat.regenerate(),
  async newChat({ chat }) {
    chat.messages = [];
    await chat.sendMessage({ text: "Something else." });
  },
} satisfies Record<string, (page: AppPage) => Promise<void>>;

/** Two tools that run together would race, also without Triad. */
const ANSWERS = [
  "write",
  "pay",
  "refund",
  "draw",
  "draw+pay",
  "pay+write",
  "draw+draw",
  "hides",
  "fails",
  "yields",
  "unfit",
  400,
  429,
];

const act = fc.record({
  does: fc.constantFrom(...(Object.keys(ACTS) as (keyof typeof ACTS)[])),
  plan: fc.array(fc.constantFrom(...ANSWERS), { maxLength: 3 }),
  reloads: fc.boolean(),
  click: fc.constantFrom(true, true, false, undefined),
});

export async function compareWithSdk(
  client: TriadClient,
  settings: Partial<Settings>,
): Promise<void> {
  // A `ToolLoopAgent` prints each error of its model.
  const printing = vi.spyOn(console, "error").mockReturnValue();
  onTestFinished(() => printing.mockRestore());
  const acts = fc.array(act, { minLength: 3, maxLength: 5 });
  const property = fc.asyncProperty(fc.subarray([...FEATURES]), acts, async (has, drawn) => {
    const play = async (page: AppPage): Promise<unknown> => {
      await page.say();
      expect(page.texts.join()).toContain("is here");
      for (const { does, plan, reloads, click } of drawn) {
        page.world.plan = [...plan];
        await ACTS[does](page);
        if (reloads) {
          page.reload();
        }
        if (click !== undefined) {
          await page.click(click);
          await page.chat.sendMessage();
        }
      }
      return describe(page);
    };
    const plain = await play(new AppPage(undefined, { ...settings, has }));
    expect(await play(new AppPage(client, { ...settings, has }))).toEqual(plain);
  });
  await fc.assert(property, { numRuns: Number(process.env["COUNT"] ?? 4), endOnFailure: true });
}

/** The SDK draws some ids. They are numbered in the order in which the page got them. */
function describe({ chunks, world }: AppPage): unknown {
  const runs = world.runs.map(({ name, n }) => `${name} ${n}`);
  let text = JSON.stringify({ chunks, bodies: world.bodies, runs });
  const drawn = text.matchAll(/"(?:id|approvalId|toolCallId|messageId)":"([\w-]{16,})"/g);
  for (const [n, id] of [...new Set([...drawn].map(([, id]) => id as string))].entries()) {
    text = text.replaceAll(id, `drawn-${n}`);
  }
  return JSON.parse(text);
}
