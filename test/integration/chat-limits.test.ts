/** Long chats of a chat agent, its guests, and a chat agent beside an agent with guardrails. */
import type { UIMessage } from "ai";
import { pino } from "pino";
import { expect, it } from "vitest";
import { AppPage } from "./chat-agent/app-page.ts";
import { serveWorlds } from "./chat-agent/world.ts";
import { House } from "./protocols/house.ts";

serveWorlds();
const warnings: string[] = [];
const log = pino({ level: "warn" }, { write: (line) => void warnings.push(line) });
const house = new House({ team: "private-chats.ts", isDev: true, log });
const MIB = 1024 * 1024;

const say = (role: "user" | "assistant", text: string): UIMessage => ({
  id: crypto.randomUUID(),
  role,
  parts: [{ type: "text", text }],
});
/** The model reads nothing of its sources. */
function report(bytes: number): UIMessage {
  const data = `${crypto.randomUUID()} ${"word ".repeat(bytes / 5)}`;
  return { ...say("assistant", ""), parts: [{ type: "data-source", data }] };
}
const readEnd = async (page: AppPage, messages: UIMessage[]): Promise<string | undefined> =>
  (await page.request(messages)).at(-1)?.type;

it("goes on after answers of any size, up to the limit of a request", async () => {
  const page = new AppPage(house.owner);
  const messages = [say("user", "Research.")];
  for (const mib of [20, 40]) {
    messages.push(report(mib * MIB), say("user", "More."));
    expect(await readEnd(page, messages)).toBe("finish");
  }
  messages.push(report(5 * MIB), say("user", "More."));
  await expect(page.request(messages)).rejects.toMatchObject({ code: "TRIAD_BODY_TOO_LARGE" });
});

it("gives the agent a long message unchanged, wherever it is cut", async () => {
  const page = new AppPage(house.owner);
  // One of the two has a surrogate pair at the end of its first piece.
  const texts = ["", "x"].map((start) => start + "🙂".repeat(2.2 * MIB));
  const answers = texts.flatMap((text) => [say("assistant", text), say("user", "More.")]);
  await page.request([say("user", "Smile."), ...answers]);
  expect(texts.map((text) => page.world.bodies[0]?.includes(`"${text}"`))).toEqual([true, true]);
});

it("takes a click in a long answer, and resumes that answer", async () => {
  const page = new AppPage(house.owner);
  await page.say("pay");
  const [question, answer] = (await page.click()) as [UIMessage, UIMessage];
  answer.parts.unshift(...report(9 * MIB).parts);
  expect(await readEnd(page, [question, answer])).toBe("finish");

  const options = { user: page.user, answerTo: question.id };
  const chunks = await Array.fromAsync(
    (await house.owner.chats.resume(page.chat.id, options)) ?? [],
  );
  expect(chunks.some(({ data }) => data === Object(answer.parts[0]).data)).toBe(true);
  expect(page.world.runs).toHaveLength(1);
});

it("rejects a message that is too large, and answers the next one", async () => {
  const page = new AppPage(house.owner);
  const messages = [say("user", "a ".repeat(2.1 * MIB))];
  await expect(page.request(messages)).rejects.toMatchObject({ code: "TRIAD_BODY_TOO_LARGE" });
  expect(await readEnd(page, [...messages, say("user", "Hello.")])).toBe("finish");
});

it("answers although another agent has a guardrail, which still guards that agent", async () => {
  const page = new AppPage(house.owner);
  expect(await readEnd(page, [say("user", "spam")])).toBe("finish");
  const task = await house.owner.submit({ input: "spam", to: "mailroom" });
  expect(await task.result()).toMatchObject({
    output: "Refused.",
  });
});

it("answers a guest without an id, and warns once that a key would reject that", async () => {
  const page = new AppPage(house.owner);
  const countWarnings = () => warnings.filter((line) => line.includes("TRIAD_USER_MISSING")).length;
  await page.say();
  expect(countWarnings()).toBe(0);
  page.options = { user: undefined };
  await page.say();
  await page.say();
  expect([page.chat.error, countWarnings()]).toEqual([undefined, 1]);
});
