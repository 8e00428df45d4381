/**
 * Several people write the same few words in random order. They edit them, and ask for other
 * answers. The agent answers all alike.
 */
import fc from "fast-check";
import { expect, it } from "vitest";
import type { House } from "./house.ts";

const PROTOCOLS = ["completions", "responses", "useChat"] as const;
/**
 * The only thing in which the chats differ. With `nothing`, they may be mistaken for each other,
 * but must still lose no message.
 */
const DIFFERENCES = ["chat", "user", "system", "key", "opening", "name", "nothing"] as const;
type Protocol = (typeof PROTOCOLS)[number];
type Difference = (typeof DIFFERENCES)[number];

interface Message {
  readonly role: string;
  readonly content: string;
  readonly name?: string;
}

interface Chat {
  readonly messages: Message[];
  readonly start: readonly Message[];
  readonly headers: Readonly<Record<string, string>>;
  readonly key: string;
  readonly id: string;
}

const act = fc.record({
  chat: fc.nat(2),
  does: fc.constantFrom("write", "write", "write", "regenerate", "edit"),
  text: fc.constantFrom("Hi", "Close it", "yes", "no"),
});

let runs = 0;

function chatsOf(house: House, difference: Difference): readonly Chat[] {
  const run = `run ${++runs}`;
  return [house.keys.full, house.keys.renewed, house.keys.web].map((key, n) => {
    const own = (what: Difference): string => (what === difference ? `${run} of ${n}` : run);
    const start = [
      { role: "system", content: own("system") },
      { role: "user", content: own("opening"), name: own("name") },
      { role: "assistant", content: "Welcome." },
    ];
    const headers =
      difference === "chat" || difference === "user"
        ? { [`triad-${difference}`]: own(difference) }
        : {};
    return {
      start,
      headers,
      messages: [],
      id: own("chat"),
      key: difference === "key" ? key : house.keys.full,
    };
  });
}

let sent = 0;

/** Sends the whole chat. Returns the task, and the text that a window would show. */
async function send(
  house: House,
  protocol: Protocol,
  chat: Chat,
): Promise<{ readonly task: string; readonly text: string }> {
  const messages = [...chat.start, ...chat.messages];
  const post = (path: string, body: object): Promise<Response> =>
    house.fetchWith(chat.key)(`${house.url}/v1/${path}`, {
      method: "POST",
      headers: { ...chat.headers, "content-type": "application/json" },
      body: JSON.stringify({ model: "triad/clerk", ...body }),
    });
  if (protocol === "useChat") {
    const shown = messages.map(({ role, content: text }) => ({
      id: `m${++sent}`,
      role,
      parts: [{ type: "text", text }],
    }));
    const stream = await (await post("chat", { id: chat.id, messages: shown })).text();
    const text = [...stream.matchAll(/"delta":"([^"]*)"/g)].map(([, delta]) => delta).join("");
    return { task: /"messageId":"answer-([^"]+)"/.exec(stream)?.[1] ?? stream, text };
  }
  const answer =
    protocol === "responses"
      ? await post("responses", { input: messages })
      : await post("chat/completions", { messages });
  const { id, choices, output } = (await answer.json()) as {
    id: string;
    choices?: [{ message: Message }];
    output?: [{ content: [{ text: string }] }];
  };
  return {
    task: id.replace(/^(?:chatcmpl-|resp_)|~\d+$/g, ""),
    text: choices?.[0].message.content ?? output?.[0].content[0].text ?? "",
  };
}

async function play(
  house: House,
  protocol: Protocol,
  difference: Difference,
  acts: readonly { chat: number; does: string; text: string }[],
): Promise<void> {
  const chats = chatsOf(house, difference);
  const owners = new Map<string, Chat>();
  const latest = new Map<Chat, string>();
  const changed = new Set<Chat>();
  for (const { chat: n, does, text: wanted } of acts) {
    const chat = chats[n] as Chat;
    const taken = does === "write" ? undefined : chat.messages.splice(-2)[0];
    if (taken !== undefined) changed.add(chat);
    const text = does === "regenerate" ? (taken?.content ?? wanted) : wanted;
    const before = chat.messages.at(-1)?.content;
    chat.messages.push({ role: "user", content: text });
    const reply = await send(house, protocol, chat);
    chat.messages.push({ role: "assistant", content: reply.text });
    const { conversation, input } = await house.get<{ conversation: string; input: string }>(
      `/v1/tasks/${reply.task}`,
    );
    // The message is the answer to a question, or the input of a task.
    if (reply.text.startsWith("Noted")) expect(reply.text).toBe(`Noted: ${text}`);
    else expect(input).toBe(text);
    if (difference === "nothing") continue;
    expect(owners.get(conversation) ?? chat).toBe(chat);
    owners.set(conversation, chat);
    // A chat that is only written on keeps its conversation. A page shows a question without a
    // text, and answers it otherwise.
    if (!changed.has(chat) && before !== "")
      expect(conversation).toBe(latest.get(chat) ?? conversation);
    latest.set(chat, conversation);
  }
}

export function randomChatsSuite(house: House): void {
  const kinds = PROTOCOLS.flatMap((protocol) =>
    // A page always sends an id, and requests with the same id and user are one chat.
    DIFFERENCES.filter((one) => protocol !== "useChat" || one === "chat" || one === "user").map(
      (one) => [protocol, one] as const,
    ),
  );
  it.each(kinds)(
    "by %s that differ in %s share no conversation, and lose no message",
    async (protocol, difference) => {
      const acts = fc.array(act, { minLength: 16, maxLength: 16 });
      const seed = 100 * PROTOCOLS.indexOf(protocol) + DIFFERENCES.indexOf(difference);
      await fc.assert(
        fc.asyncProperty(acts, (some) => play(house, protocol, difference, some)),
        { seed, numRuns: 1, endOnFailure: true },
      );
    },
  );
}
