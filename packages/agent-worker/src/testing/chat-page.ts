/**
 * Simulates the browser and the application's route for a chat agent in a test. It keeps the chat's
 * messages, as `useChat` does.
 */
import { buildChatAgentOrder, readChatAnswer, type TaskRequest } from "@triad/coordinator/memory";
import { type Json, TriadError } from "@triad/protocol";
import { ChunkLines, type UiChunk } from "@triad/protocol/words";
import type { UIMessage, UIMessageChunk } from "ai";
import { describeUnoffered } from "../authoring/chat-agent.ts";
import type { MessageOptions, Reply } from "./conversation-types.ts";
import type { MemoryCluster } from "./memory-cluster.ts";

const OPTIONS: readonly string[] = [
  "to",
  "user",
  "runtimeContext",
  "budgetUsd",
  "files",
  "body",
  "messages",
];

export class TestChatUi {
  private readonly cluster: MemoryCluster;
  private readonly conversation: string;
  private readonly run: (request: TaskRequest) => Promise<Reply>;
  private messages: UIMessage[] = [];
  /** The options of the latest message. They are sent again with an approval or a tool's result. */
  private options: MessageOptions = {};
  private reply: Reply | undefined;

  constructor(cluster: MemoryCluster, conversation: string, run: TestChatUi["run"]) {
    this.cluster = cluster;
    this.conversation = conversation;
    this.run = run;
  }

  /** The first call that waits for an approval, or for a result from the browser. */
  get openCall(): UiChunk | undefined {
    const parts = (this.messages.at(-1)?.parts ?? []) as readonly UiChunk[];
    return parts.find(
      ({ state, providerExecuted }) =>
        state === "approval-requested" || (state === "input-available" && !providerExecuted),
    );
  }

  async say(text: string, options: MessageOptions): Promise<Reply> {
    const unknown = Object.keys(options).find((name) => !OPTIONS.includes(name));
    if (unknown !== undefined) {
      throw new TriadError("TRIAD_BAD_REQUEST", describeUnoffered(`\`${unknown}\``));
    }

    const { files = {}, messages = this.messages, ...reusedOptions } = options;
    const parts: UIMessage["parts"] = [];
    for (const [name, content] of Object.entries(files)) {
      const bytes = Buffer.from(content);
      const { type } = await this.cluster.leader.files.add({ space: "", name, bytes: [bytes] });
      const url = `data:${type};base64,${bytes.toString("base64")}`;
      parts.push({ type: "file", filename: name, mediaType: type, url });
    }
    parts.push({ type: "text", text });
    this.options = reusedOptions;
    this.messages = [
      ...(messages as UIMessage[]),
      { id: `message-${messages.length + 1}`, role: "user", parts },
    ];
    return this.send();
  }

  /** Answers an open call. Like `useChat`, it sends the messages once no call is open any more. */
  async answer(call: UiChunk, value: Json): Promise<Reply> {
    if (call["state"] === "input-available") {
      Object.assign(call, { state: "output-available", output: value });
    } else if (value === "yes" || value === "no" || typeof value === "boolean") {
      const approval = { ...Object(call["approval"]), approved: value === "yes" || value === true };
      Object.assign(call, { state: "approval-responded", approval });
    } else {
      throw new TriadError("TRIAD_ANSWER_INVALID", 'an approval takes "yes" or "no"');
    }
    return this.openCall === undefined ? this.send() : this.addQuestion(this.reply as Reply);
  }

  private async send(): Promise<Reply> {
    const { cluster, conversation, messages } = this;
    const { state } = cluster.leader;
    const { to: agent, body, files: _, ...options } = this.options;
    const request = { space: "", user: options.user, conversation, agent, messages, body };
    const reply = await this.run({
      ...options,
      conversation,
      ...buildChatAgentOrder(state, request),
    });

    const { lines } = await readChatAnswer(state, reply.task, async (one) => cluster.textOf(one));
    const decoder = new ChunkLines();
    const chunks = lines.flatMap((line) => decoder.decode(line) ?? []);
    await this.applyChunks(chunks);
    this.reply = { ...reply, chunks };
    return this.addQuestion(this.reply);
  }

  private async applyChunks(chunks: readonly UiChunk[]): Promise<void> {
    const { readUIMessageStream } = await import("ai");
    const { messages } = this;
    const answerIndex = messages.length - Number(messages.at(-1)?.role === "assistant");
    const message = messages[answerIndex] ?? {
      id: `message-${answerIndex + 1}`,
      role: "assistant",
      parts: [],
    };
    const stream = ReadableStream.from(structuredClone(chunks) as UIMessageChunk[]);
    for await (const updatedMessage of readUIMessageStream({ message, stream })) {
      messages[answerIndex] = updatedMessage;
    }
  }

  private addQuestion(reply: Reply): Reply {
    const call = this.openCall;
    if (call === undefined || reply.status !== "completed") {
      return reply;
    }
    const { type, state, input, toolName = type.slice("tool-".length) } = call;
    const what = `the tool "${toolName}" with ${JSON.stringify(input)}`;
    const question =
      state === "input-available" ? `The page must run ${what}.` : `Approve ${what}?`;
    return { ...reply, status: "waiting", question };
  }
}
