/**
 * What the simulated model answers in a support chat and in the long task, and what a provider's
 * prompt cache could serve of its requests.
 */
import type { ChatRequest, ScriptedReply } from "./simulated-model.ts";
import { chatOf, RESULT_MARK, type Reply, roundOf } from "./workload.ts";

const RESULT = new RegExp(`^.{0,40}?${RESULT_MARK}(\\d+)`);

/**
 * The number in the last message if that is the result of a tool. Throws if the tool has failed.
 */
function lastResult({ messages }: ChatRequest): number | undefined {
  const { role, content } = messages.at(-1) ?? {};
  if (role !== "tool") return undefined;
  const text = typeof content === "string" ? content : JSON.stringify(content);
  const number = RESULT.exec(text)?.[1];
  if (number === undefined)
    throw new Error(`the model got this instead of a tool's result: ${text.slice(0, 200)}`);
  return Number(number);
}

/**
 * The next reply to the customer's last message. Throws if the request lacks a part of the
 * conversation, which would make it cheaper.
 */
export function supportReply(request: ChatRequest): Reply {
  lastResult(request);
  const { messages } = request;
  const tag = /#(\d+)\.(\d+) /.exec(
    JSON.stringify(messages.findLast(({ role }) => role === "user")?.content ?? ""),
  );
  if (tag === null) throw new Error("the model got a request without a customer's message");
  const chat = chatOf(Number(tag[1]));
  const earlier = chat.slice(0, Number(tag[2])).flatMap(({ replies }) => replies).length;
  const reply =
    chat[Number(tag[2])]?.replies[
      messages.filter(({ role }) => role === "assistant").length - earlier
    ];
  if (reply === undefined)
    throw new Error(`the request for ${tag[0]}does not have the model's earlier replies`);
  return reply;
}

/**
 * A provider keeps the beginnings of recent prompts. A request for a summary comes between two
 * rounds, so one prompt would be too few.
 */
const PROMPTS_CACHED = 4;

/** The length of the longest beginning that both texts have. */
function sharedLength(a: string, b: string): number {
  let [low, high] = [0, Math.min(a.length, b.length)];
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if (a.slice(low, middle) === b.slice(low, middle)) low = middle;
    else high = middle - 1;
  }
  return low;
}

export const FINAL_ANSWER = "The tests pass.";

const asksForSummary = ({ tool_choice, tools = [] }: ChatRequest): boolean =>
  tool_choice === "none" || tools.length === 0;

function findNewestResult({ messages }: ChatRequest): number {
  const end = messages.findLastIndex(({ role }) => role === "tool") + 1;
  return lastResult({ messages: messages.slice(0, end) }) ?? 0;
}

/** The model's side of many tasks at once. All their results have 4 KB. */
export class ParallelTasks {
  promptBytes = 0;
  /** Each begins with a tag, by which the model knows the task. Summaries keep it. */
  readonly inputs: readonly string[];
  readonly #rounds: number;
  readonly #done = new Map<string, number>();

  constructor(tasks: number, rounds: number) {
    this.inputs = Array.from({ length: tasks }, (_, n) => `#task${n} A test fails.`);
    this.#rounds = rounds;
  }

  reply(request: ChatRequest): ScriptedReply {
    const prompt = JSON.stringify([request.tools, request.messages]);
    this.promptBytes += prompt.length;
    const tag = /#task\d+/.exec(prompt)?.[0];
    if (tag === undefined) throw new Error("the model got a request without its task");
    const done = Math.max(this.#done.get(tag) ?? 0, findNewestResult(request));
    this.#done.set(tag, done);
    if (asksForSummary(request)) return { text: `${tag} Rounds 1 to ${done} are done.` };
    return done >= this.#rounds ? { text: FINAL_ANSWER } : roundOf(done + 1, true);
  }
}

/** The model's side of one long task: a tool call in each round, and then the final answer. */
export class LongTask {
  /** The task ends after this round. It may be changed while the task runs. */
  rounds: number;
  /** The rounds whose results have reached the model. */
  done = 0;
  summaries = 0;
  /** Of all requests, also those for summaries. The texts are ASCII, so a character is a byte. */
  promptBytes = 0;
  uncachedBytes = 0;
  #prompts: readonly string[] = [];

  constructor(rounds: number) {
    this.rounds = rounds;
  }

  reply(request: ChatRequest): ScriptedReply {
    const prompt = JSON.stringify(request.tools ?? []) + JSON.stringify(request.messages);
    this.promptBytes += prompt.length;
    this.uncachedBytes +=
      prompt.length - Math.max(0, ...this.#prompts.map((cached) => sharedLength(cached, prompt)));
    this.#prompts = [prompt, ...this.#prompts].slice(0, PROMPTS_CACHED);
    // A summary may replace the newest result, so the results before the request for it count too.
    this.done = Math.max(this.done, findNewestResult(request));
    if (asksForSummary(request)) {
      this.summaries++;
      return {
        text: `Rounds 1 to ${this.done} are done. `.padEnd(1_000, "The cause is not found yet. "),
      };
    }
    return this.done >= this.rounds ? { text: FINAL_ANSWER } : roundOf(this.done + 1);
  }
}
