/** Large inputs, histories, questions, answers and signals, through each protocol of a cluster. */
import { createHash } from "node:crypto";
import { readdirSync } from "node:fs";
import { basename } from "node:path";
import { TriadClient } from "@triad/client";
import { limits } from "@triad/protocol";
import { eventually, type TestCluster } from "@triad/testkit";
import { expect, it } from "vitest";
import { largeText } from "../support/large-text.ts";

const sha256 = (text: string): string => createHash("sha256").update(text).digest("hex");
/** Above the size of one NATS message. */
const write = (seed: string): string => largeText(seed, 1_100_000).trim();

export function valuesSuite(getCluster: () => TestCluster): void {
  const connect = (): Promise<TriadClient> =>
    TriadClient.connect({ urls: [...getCluster().info.http] });

  async function post(path: string, body: object): Promise<string> {
    const response = await fetch(getCluster().info.http[1] + path, {
      method: "POST",
      headers: {
        "content-type": "application/json",
        accept: "application/json, text/event-stream",
      },
      body: JSON.stringify(body),
    });
    return response.text();
  }

  it("arrive over NATS up to the limit, also with a byte order mark", async () => {
    const client = await TriadClient.connect({ servers: getCluster().natsOf("client") });
    const input = `\ufeff${largeText("table", limits.VALUE_BYTES_MAX - 3)}`;
    const view = await (await client.submit({ to: "echo", input })).result();
    expect([view.output, sha256(view.input ?? "")]).toEqual([sha256(input), sha256(input)]);
    await expect(client.submit({ to: "echo", input: `${input}x` })).rejects.toMatchObject({
      code: "TRIAD_BODY_TOO_LARGE",
    });
    await client.close();
  });

  it("arrive through OpenAI's API, MCP and A2A", async () => {
    const [earlier, text] = [write("earlier"), write("message")];
    const messages = [
      { role: "user", content: earlier },
      { role: "assistant", content: "Yes." },
      { role: "user", content: text },
    ];
    expect(await post("/v1/chat/completions", { model: "triad/echo", messages })).toContain(
      [earlier, "Yes.", text].map(sha256).join(" "),
    );
    const rpc = (method: string, params: object): object => ({
      jsonrpc: "2.0",
      id: 1,
      method,
      params,
    });
    expect(
      await post(
        "/mcp",
        rpc("tools/call", { name: "ask", arguments: { agent: "echo", message: text } }),
      ),
    ).toContain(sha256(text));
    const message = { messageId: "m", role: "ROLE_USER", parts: [{ text }] };
    expect(await post("/agents/echo/a2a", rpc("SendMessage", { message }))).toContain(sha256(text));

    const { task } = await getCluster().submit({ to: "echo", input: earlier });
    const { output } = await getCluster().outcome(task);
    const referring = { ...message, messageId: "n", referenceTaskIds: [task] };
    expect(await post("/agents/echo/a2a", rpc("SendMessage", { message: referring }))).toContain(
      sha256(
        `The message refers to a task that is completed.\nIts request: ${earlier}\nIts answer: ${output}`,
      ),
    );
  });

  it("arrive from a route's chat, which finds them unchanged in its next request", async () => {
    const client = await connect();
    const texts = [write("first"), "Yes.", write("second"), "Fine.", "Third."];
    const messages = texts.map((text, n) => ({
      id: `m${n}`,
      role: n % 2 === 0 ? ("user" as const) : ("assistant" as const),
      parts: [{ type: "text" as const, text }],
    }));
    for (const count of [3, 5]) {
      let answer = "";
      for await (const chunk of await client.streamChat({
        id: "large",
        user: "ann",
        agent: "echo",
        messages: messages.slice(0, count),
      }))
        answer += JSON.stringify(chunk);
      for (const text of [texts[0], texts[2]]) expect(answer).toContain(sha256(text!));
    }
    const { tasks } = await client.tasks({ user: "ann" });
    expect(new Set(tasks.map(({ conversation }) => conversation)).size).toBe(1);
    const shown = JSON.stringify(await client.chats.get("large", { user: "ann" }));
    expect([texts[0], texts[2]].map((text) => shown.includes(JSON.stringify(text)))).toEqual([
      true,
      true,
    ]);
    await client.removeConversation(tasks[0]!.conversation);
  });

  it("can be the input of a schedule", async () => {
    const client = await connect();
    const task = { to: "echo", input: write("schedule") };
    const added = await client.addSchedule({ id: "large", cron: "0 8 29 2 *", task });
    expect(JSON.stringify(added)).toContain(`get all ${Buffer.byteLength(task.input)} bytes`);
    await client.removeSchedule("large");
  });

  it("are not stored if the request is refused", async () => {
    const input = "refused ".repeat(20_000);
    expect(await post("/v1/tasks", { to: "nobody", input })).toContain("TRIAD_AGENT_UNKNOWN");
    const files = readdirSync(getCluster().dataDir, { recursive: true, encoding: "utf8" });
    expect(files.map((file) => basename(file))).not.toContain(sha256(input));
  });

  it("are shown whole to a person, and outlive the leader", async () => {
    const [cluster, client] = [getCluster(), await connect()];
    const [input, answer, data] = [write("question"), write("answer"), write("signal")];
    const { task } = await cluster.submit({ to: "asker", input });
    const { waiting } = await eventually(
      "it asks",
      async () => (await client.questions({ task })).questions[0],
    );
    expect(waiting.question).toMatch(/more characters are not shown]$/);
    const whole = (await (await fetch(cluster.info.http[2]! + waiting.wholeAt)).json()) as {
      waitingFor: { question: string }[];
    };
    expect(whole.waitingFor[0]?.question === input).toBe(true);
    const { stdout } = await cluster.cli(["tasks", "show", task, "--data-dir", cluster.dataDir]);
    expect(stdout.includes(`asker asks: ${input}`)).toBe(true);
    await client.signal(task, data);
    await cluster.killLeader();
    await cluster.steady();
    await client.answer(task, answer);
    expect((await cluster.outcome(task)).output).toBe([input, answer, data].map(sha256).join(" "));
    await client.removeSignals(task);
  });
}
