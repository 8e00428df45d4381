/** Seeded answers whose nested loops a kill interrupts. Each is compared with the AI SDK alone. */
import type { TriadClient } from "@triad/client";
import fc from "fast-check";
import { expect } from "vitest";
import type { Settings } from "../teams/chat-app.ts";
import { AppPage } from "./app-page.ts";
import { INNER_MOMENTS } from "./inner-script.ts";

/** Two merged streams at once would close each other's texts, also without Triad. */
const ANSWERS = [
  "research",
  "delegate",
  "narrate",
  "research+research",
  "delegate+research",
  "narrate+delegate",
];

export const nestedScene = fc.record({
  answer: fc.constantFrom(...ANSWERS),
  moment: fc.constantFrom(...INNER_MOMENTS),
  writer: fc.constantFrom("writer" as const, "pageWriter" as const),
});

type NestedScene = typeof nestedScene extends fc.Arbitrary<infer Scene> ? Scene : never;

/** Brings each loop of an answer to the scene's moment, and returns the check for after the kill. */
export async function holdNestedLoops(
  client: TriadClient,
  settings: Partial<Settings>,
  { answer, moment, writer }: NestedScene,
): Promise<() => Promise<void>> {
  const plain = new AppPage(undefined, { ...settings, has: ["writer", "saves"] });
  await plain.say(answer);

  const loops = answer.split("+").length;
  const page = new AppPage(client, { ...settings, has: [writer, "saves"] });
  const [held, saying] = [page.world.hold(moment, loops), page.say(answer)];
  await held;
  const { innerBodies, innerRuns } = page.world;
  const heldBodies = page.world.held.filter((body) => innerBodies.includes(body));
  const heldRuns = moment === "digest" ? innerRuns.filter(({ name }) => name === moment) : [];

  return async () => {
    await saying;
    const scene = JSON.stringify({ ...settings, answer, moment, writer });
    expect(page.chat.error, scene).toBeUndefined();
    expect(listParts(page.chat.lastMessage), scene).toEqual(listParts(plain.chat.lastMessage));
    if (writer === "writer") {
      expect(page.world.saved.map(listParts), scene).toEqual(plain.world.saved.map(listParts));
    }

    // Only the calls that were open are repeated, and a repeated tool keeps its key.
    expect(sort(innerBodies), scene).toEqual(sort([...plain.world.innerBodies, ...heldBodies]));
    const withoutKey = ({ name, n }: { name: string; n: number }): string => `${name} ${n}`;
    expect(innerRuns.map(withoutKey).sort(), scene).toEqual(
      [...plain.world.innerRuns, ...heldRuns].map(withoutKey).sort(),
    );
    // A call that equals a failed one gets its key, also in another loop.
    const succeeds = ({ name }: { name: string }): boolean => name !== "soldOut";
    const keys = new Set(innerRuns.filter(succeeds).map(({ key }) => key));
    expect(keys.size, scene).toBe(plain.world.innerRuns.filter(succeeds).length);

    const requests = plain.world.bodies.length + plain.world.innerBodies.length;
    const [task] = (await client.tasks({ user: page.user })).tasks;
    expect((await client.task(task?.task ?? "")).usage?.tokensOut, scene).toBe(10 * requests);
    const bills = page.world.saved.map(({ usage }) => usage);
    expect(bills, scene).toEqual(plain.world.saved.map(({ usage }) => usage));
    expect(bills.flatMap(Object.values), scene).toEqual([
      { tokensIn: 100 * requests, tokensOut: 10 * requests },
    ]);

    page.reload([...page.chat.messages.slice(0, 1), ...page.world.saved]);
    await page.say();
    expect([page.chat.error, page.texts.length], scene).toEqual([undefined, 1]);
  };
}

/** Parallel tools write in any order, and the SDK draws some ids. */
const sort = (texts: readonly string[]): string[] =>
  texts.map((text) => text.replace(/"(id|toolCallId)":"[\w-]{16,}"/g, '"$1":""')).sort();

const listParts = (message: { readonly parts: readonly object[] } | undefined): string[] =>
  sort(message?.parts.map((part) => JSON.stringify(part)) ?? []);
