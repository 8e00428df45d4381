/**
 * The bytes of an answer in a chat. The agent has 6 KB of instructions and 13 tools, and answers
 * with 300 tokens. A chat agent first calls a tool whose result has 700 bytes.
 */
import { randomUUID } from "node:crypto";
import type { TriadClient } from "@triad/client";
import { readUIMessageStream, type UIMessage } from "ai";
import type { Script, SimulatedModel } from "../agents/simulated-model.ts";
import type { CountedSystem, Sample } from "./counted-system.ts";

const TOKENS = 300;
const SAMPLES = 3;
const LONG_CHAT_MESSAGES = 100;
/** With this record, a tool's result has 697 characters. */
const RECORD = 11;

let answers = 0;
/** Each answer differs, so that none is stored as a copy of an earlier one. */
const writeAnswer = (): string => `${"abc ".repeat(TOKENS - 2)}${++answers} end.`;

/** Returns samples of the first answer in a chat, by an agent of `defineAgent`. */
export async function sampleAnswers(
  system: CountedSystem,
  model: SimulatedModel,
): Promise<Sample[]> {
  model.script = () => ({ text: writeAnswer() });
  const answer = async (): Promise<void> => {
    await system.triad.streamChat({ to: "support", conversation: randomUUID(), input: "Hello" });
  };
  await system.sample(answer);
  return repeat(() => system.sample(answer));
}

/** Returns samples of a chat agent's first answers, and of those from the 100th message on. */
export async function sampleChatAgent(
  system: CountedSystem,
  model: SimulatedModel,
): Promise<Record<"first" | "late", Sample[]>> {
  const callTool: Script = ({ messages }) => {
    const input = { record: RECORD };
    const call = { id: `call_${randomUUID()}`, name: "booking_action_1", input };
    return messages.at(-1)?.role === "tool" ? { text: writeAnswer() } : { text: "", call };
  };
  const client = system.triad.nextClient();
  const chat = createChat();
  model.script = callTool;
  await system.sample(() => ask(client, chat));
  const first = await repeat(() => system.sample(() => ask(client, createChat())));

  // The route owns the history. So the answers in between can be short, and are then replaced.
  const [, fullAnswer] = chat.messages as [UIMessage, UIMessage];
  model.script = () => ({ text: "The end." });
  for (let n = 2; n < LONG_CHAT_MESSAGES - 1; n++) {
    await ask(client, chat);
    chat.messages.splice(-1, 1, { ...fullAnswer, id: randomUUID() });
  }
  model.script = callTool;
  await system.sample(() => ask(client, chat));
  return { first, late: await repeat(() => system.sample(() => ask(client, chat))) };
}

interface Chat {
  readonly id: string;
  readonly messages: UIMessage[];
}

const createChat = (): Chat => ({ id: randomUUID(), messages: [] });

async function ask(client: TriadClient, { id, messages }: Chat): Promise<void> {
  messages.push({ id: randomUUID(), role: "user", parts: [{ type: "text", text: "Hello" }] });
  const stream = (await client.runChat({ id, messages, agent: "support" })) as ReadableStream;
  const answer = (
    await Array.fromAsync(readUIMessageStream({ stream, terminateOnError: true }))
  ).at(-1);
  if (!answer?.parts.some((part) => part.type === "text" && part.text.endsWith(" end.")))
    throw new Error(`the answer is wrong: ${JSON.stringify(answer)}`);
  messages.push({ ...answer, id: randomUUID() });
}

async function repeat(sample: () => Promise<Sample>): Promise<Sample[]> {
  const samples: Sample[] = [];
  for (let n = 0; n < SAMPLES; n++) samples.push(await sample());
  return samples;
}
