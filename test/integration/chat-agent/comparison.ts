/** A person uses the same application with and without Triad. Providers and pages must get the same. */
import type { TriadClient } from "@triad/client";
import type { UIMessageChunk } from "ai";
import fc from "fast-check";
import { expect, onTestFinished, vi } from "vitest";
import { FEATURES, type Settings } from "../teams/chat-app.ts";
import { SUBAGENTS } from "../teams/chat-subagents.ts";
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
  "unfit+draw",
  ...SUBAGENTS,
  "research+pay",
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
    const play = async (page: AppPage): Promise<AppPage> => {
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
      return page;
    };
    const plain = await play(new AppPage(undefined, { ...settings, has }));
    const page = await play(new AppPage(client, { ...settings, has }));
    expect(describe(page.chunks, page)).toEqual(describe(moveInputsAhead(plain.chunks), plain));
  });
  await fc.assert(property, { numRuns: Number(process.env["COUNT"] ?? 4), endOnFailure: true });
}

const STREAMED_INPUT = /^tool-input-(start|delta)$/;
/** The AI SDK sends these as soon as a model's call is complete, before any tool runs. */
const COMPLETE_CALL = /^tool-(input-available|input-error|approval-request)$/;

/**
 * Makes the only change of order that Triad may make: a complete call waits for the record of its
 * answer, so the inputs of the calls that directly follow it come first.
 */
function moveInputsAhead(chunks: readonly UIMessageChunk[]): UIMessageChunk[] {
  const ordered: UIMessageChunk[] = [];
  const waiting: UIMessageChunk[] = [];
  for (const chunk of chunks) {
    const last = waiting.at(-1);
    const rejectsInput =
      chunk.type === "tool-output-error" &&
      last?.type === "tool-input-error" &&
      last.toolCallId === chunk.toolCallId;
    if (COMPLETE_CALL.test(chunk.type) || rejectsInput) {
      waiting.push(chunk);
    } else if (STREAMED_INPUT.test(chunk.type)) {
      ordered.push(chunk);
    } else {
      ordered.push(...waiting.splice(0), chunk);
    }
  }
  return [...ordered, ...waiting];
}

/** The SDK draws some ids. They are numbered in the order in which the page got them. */
function describe(chunks: readonly UIMessageChunk[], { world, chat }: AppPage): unknown {
  const listRuns = (runs: typeof world.runs): string[] => runs.map(({ name, n }) => `${name} ${n}`);
  const { bodies, innerBodies } = world;
  let text = JSON.stringify({
    chunks,
    parts: chat.messages.map(({ parts }) => parts),
    bodies,
    innerBodies,
    runs: listRuns(world.runs),
    // The research tool has parallel calls.
    innerRuns: listRuns(world.innerRuns).sort(),
  });
  const drawn = text.matchAll(/"(?:id|approvalId|toolCallId|messageId)\\?":\\?"([\w-]{16,})\\?"/g);
  for (const [n, id] of [...new Set([...drawn].map(([, id]) => id as string))].entries()) {
    text = text.replaceAll(id, `drawn-${n}`);
  }
  return JSON.parse(text);
}
