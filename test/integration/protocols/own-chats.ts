/** Each message reaches its own chat: with equal openings, after edits, and with a new key. */
import { chatHandler, type TaskView } from "@triad/client";
import OpenAI from "openai";
import { expect, it } from "vitest";
import type { House } from "./house.ts";

type Headers = Readonly<Record<string, string>>;

interface Reply {
  readonly text: string;
  readonly task: string;
  readonly conversation: string;
}

function clientOf(house: House, apiKey = house.keys.full): OpenAI {
  return new OpenAI({ baseURL: `${house.url}/v1`, apiKey, maxRetries: 0 });
}

/** @param texts by the user and by the agent in turns */
async function say(
  house: House,
  texts: readonly string[],
  headers: Headers = {},
  more: { key?: string; system?: string; agent?: string } = {},
): Promise<Reply> {
  const messages = [
    ...(more.system === undefined ? [] : [{ role: "system" as const, content: more.system }]),
    ...texts.map((content, at) => ({
      role: at % 2 === 0 ? ("user" as const) : ("assistant" as const),
      content,
    })),
  ];
  const { id, choices } = await clientOf(house, more.key).chat.completions.create(
    { model: `triad/${more.agent ?? "clerk"}`, messages },
    { headers },
  );
  const task = id.replace("chatcmpl-", "");
  return {
    text: choices[0]?.message.content ?? "",
    task,
    conversation: (await house.get<Reply>(`/v1/tasks/${task}`)).conversation,
  };
}

export function ownChatsSuite(house: House): void {
  historySuite(house);
  responsesSuite(house);
  pageSuite(house);
}

function historySuite(house: House): void {
  it("answers no other question if somebody else has answered its last one", async () => {
    const send = (texts: readonly string[]): Promise<Reply> =>
      say(house, texts, { "triad-chat": "two-questions" }, { agent: "doubter" });
    const { task, text: both } = await send(["at once"]);
    expect(both).toBe("Sure?\n\nReally?");
    const { waitingFor = [] } = await house.get<TaskView>(`/v1/tasks/${task}`);
    await house.owner.answer(task, "maybe", waitingFor[1]);

    const { text: again } = await send(["at once", both, "yes"]);
    expect(again).toMatch(/^Your message answers a question that is over.*Sure\?$/s);
    expect(await send(["at once", both, "yes", again, "no"])).toMatchObject({
      task,
      text: "no maybe",
    });
  });

  it("of a known person answers its own question, although earlier chats began alike", async () => {
    const ada = { "triad-user": "ada%40example.com" };
    const opening = `Close ${house.input()}`;
    for (const answer of ["yes", "yes", "no"]) {
      const { task } = await say(house, [opening], ada);
      expect(await say(house, [opening, "Sure?", answer], ada)).toMatchObject({
        task,
        text: `Noted: ${answer}`,
      });
      expect(await house.get(`/v1/tasks/${task}`)).toMatchObject({ user: "ada@example.com" });
    }
  });

  it("without a name does not answer the question of a chat that began alike", async () => {
    const opening = `Close ${house.input()}`;
    await say(house, [opening]);
    const { text } = await say(house, [opening, "Sure?", "yes"]);
    await say(house, [opening, "Sure?", "yes", text, "Thanks"]);
    const { task } = await say(house, [opening]);
    await say(house, [opening, "Sure?", "yes"]);
    expect(await house.get(`/v1/tasks/${task}`)).toMatchObject({ status: "waiting" });
  });

  it("gets the same result for the same answer, and a new task for an edited one", async () => {
    const opening = `Close ${house.input()}`;
    await say(house, [opening]);
    const first = await say(house, [opening, "Sure?", "yes"]);
    expect(await say(house, [opening, "Sure?", "yes"])).toEqual(first);
    const edited = await say(house, [opening, "Sure?", "no"]);
    expect(edited.conversation).not.toBe(first.conversation);
    expect(await house.get(`/v1/tasks/${edited.task}`)).toMatchObject({ input: "no" });
  });

  it.each(["triad-chat", "triad-user", "X-OpenWebUI-Chat-Id", "X-OpenWebUI-User-Id"])(
    "with the header %s goes on with a new key and a new system message, but not in another space",
    async (header) => {
      const named = { [header]: "seven" };
      const opening = house.input();
      const { conversation } = await say(house, [opening], named, { system: "It is noon." });
      const next = [opening, "Hello.", "And now?"];
      expect((await say(house, next, named, { key: house.keys.neighbour })).conversation).not.toBe(
        conversation,
      );
      expect(
        await say(house, next, named, { key: house.keys.renewed, system: "It is night." }),
      ).toMatchObject({ conversation });
      expect(JSON.stringify(await house.get(`/v1/conversations/${conversation}`))).toContain(
        "It is night.",
      );
    },
  );

  it.each(["100%", "x".repeat(2_000)])("is refused if a header has no name (%#)", async (name) => {
    await expect(say(house, ["Hi"], { "triad-user": name })).rejects.toMatchObject({
      status: 400,
      code: "TRIAD_BAD_REQUEST",
    });
  });
}

function responsesSuite(house: House): void {
  it("of Responses is not found by another user", async () => {
    const respond = (
      user: string,
      input: string,
      previous: string | null,
    ): Promise<OpenAI.Responses.Response> =>
      clientOf(house).responses.create(
        { model: "triad/clerk", input, previous_response_id: previous },
        { headers: { "triad-user": user } },
      );
    const { id } = await respond("ada", "Close it", null);
    await expect(respond("bob", "no", id)).rejects.toMatchObject({ code: "TRIAD_TASK_NOT_FOUND" });
    expect((await respond("ada", "yes", id)).output_text).toBe("Noted: yes");
  });

  it("of Responses answers only the question of the response that it names", async () => {
    const respond = (input: string, previous: string | null): Promise<OpenAI.Responses.Response> =>
      clientOf(house).responses.create({
        model: "triad/doubter",
        input,
        previous_response_id: previous,
      });
    const first = await respond("go", null);
    const second = await respond("yes", first.id);
    expect((await respond("yes", first.id)).output_text).toBe("Really?");
    expect((await respond("no", first.id)).output_text).toMatch(
      /a question that is over.*Really\?/s,
    );
    const last = await respond("yes", second.id);
    expect(last.output_text).toBe("yes yes");
    expect(await respond("yes", second.id)).toMatchObject({ id: last.id, output_text: "yes yes" });
  });
}

function pageSuite(house: House): void {
  const ask = (
    token: string,
    name: string | undefined,
    path: string,
    body?: object,
  ): Promise<Response> => {
    const init =
      body === undefined
        ? {}
        : {
            method: "POST",
            headers: { "content-type": "application/json" },
            body: JSON.stringify(body),
          };
    return chatHandler({ url: house.url, token, user: () => name, agents: ["clerk"] })(
      new Request(`http://localhost/api/chat${path}`, init),
    );
  };

  it("of a page goes on with a new key, and only for its own person", async () => {
    const { full, renewed } = house.keys;
    const asked = { id: "m1", role: "user", parts: [{ type: "text", text: "Close it" }] };
    const shown = await (
      await ask(full, "Zoë", "", { id: "mine", model: "clerk", messages: [asked] })
    ).text();
    const [, toolCallId] = /"toolCallId":"([^"]+)"/.exec(shown) ?? [];
    const answer = {
      id: "a1",
      role: "assistant",
      parts: [{ type: "tool-ask", toolCallId, state: "output-available", output: "yes" }],
    };
    const answering = { id: "mine", user: "Zoë", messages: [asked, answer] };
    const others = [
      await ask(full, "Bob", "/mine/stream"),
      await ask(full, "Bob", "/mine/stop", {}),
      await ask(full, "Bob", "", answering),
    ];
    expect(
      [...others, await ask(full, undefined, "/mine/stream")].map(({ status }) => status),
    ).toEqual([204, 404, 404, 401]);
    await (await ask(full, "Bob", "", { id: "mine", model: "clerk", messages: [asked] })).text();
    expect(await (await ask(renewed, "Zoë", "/mine/stream")).text()).toContain(toolCallId);
    expect(await (await ask(renewed, "Zoë", "", answering)).text()).toContain("Noted: yes");
  });
}
