/**
 * Simulated providers behind the real packages of the AI SDK. Each refuses what its provider's
 * documentation says that it refuses.
 */
import { hash } from "node:crypto";
import { createAnthropic } from "@ai-sdk/anthropic";
import { createOpenAICompatible } from "@ai-sdk/openai-compatible";

export interface Block {
  readonly type: string;
  readonly id?: string;
  readonly [field: string]: unknown;
}

interface Sent {
  readonly role: string;
  readonly content: string | readonly Block[] | null;
  readonly reasoning_content?: string;
  readonly tool_calls?: readonly { readonly id: string }[];
  readonly tool_call_id?: string;
}

export interface Body {
  readonly system?: unknown;
  readonly tools?: readonly {
    readonly name?: string;
    readonly function?: { readonly name: string };
  }[];
  readonly tool_choice?: unknown;
  readonly cache_control?: unknown;
  readonly stream?: boolean;
  readonly messages: readonly Sent[];
}

/** What a model does next. Only Claude searches and pauses. */
export interface Move {
  readonly text?: string;
  readonly calls?: readonly { readonly name: string; readonly input?: object }[];
  /** `open`: the search has its result only in the next answer. */
  readonly search?: "whole" | "open";
  readonly isPaused?: boolean;
  /** The provider is down. */
  readonly isUnavailable?: boolean;
}

export interface Provider {
  move(body: Body): Move | Promise<Move>;
  refused(why: string): void;
}

let ids = 0;
const blocksOf = ({ content }: Sent): readonly Block[] =>
  typeof content === "string" ? [{ type: "text", text: content }] : (content ?? []);
const failure = (status: number, message: string): Response =>
  Response.json({ type: "error", error: { type: "error", message } }, { status });
const events = (all: readonly object[]): Response =>
  new Response(all.map((one) => `data: ${JSON.stringify(one)}\n\n`).join(""), {
    headers: { "content-type": "text/event-stream" },
  });

function served(
  provider: Provider,
  problemOf: (body: Body) => string | undefined,
  answer: (move: Move, body: Body) => Response,
): typeof fetch {
  return async (_url, init) => {
    const body = JSON.parse(init?.body as string) as Body;
    const problem = problemOf(body);
    if (problem !== undefined) provider.refused(problem);
    if (problem !== undefined) return failure(400, problem);
    const move = await provider.move(body);
    return move.isUnavailable === true ? failure(404, "the model is away") : answer(move, body);
  };
}

/**
 * A signature binds a thought to all before it, and to the thought before it. Returns the next
 * signature, or undefined if one does not fit.
 */
function nextSignature({ system, tools, messages }: Body): string | undefined {
  const seen: unknown[] = [system, tools];
  let before = "";
  const signature = (): string => `${hash("sha1", JSON.stringify(seen))}:${before.split(":")[0]}`;
  for (const message of messages)
    for (const block of blocksOf(message)) {
      if (block.type !== "thinking") seen.push(message.role, block);
      else if (
        before === ""
          ? String(block["signature"]).startsWith(signature())
          : block["signature"] === signature()
      )
        before = String(block["signature"]);
      else return undefined;
    }
  return signature();
}

const openSearches = ({ messages }: Pick<Body, "messages">): readonly Block[] => {
  const all = messages.flatMap(blocksOf);
  return all.filter(
    ({ type, id }) =>
      type === "server_tool_use" && !all.some((block) => block["tool_use_id"] === id),
  );
};

function claudesProblem(body: Body): string | undefined {
  const { messages } = body;
  const all = messages.flatMap(blocksOf);
  const calls = all.filter(({ type }) => type.endsWith("tool_use")).map(({ id }) => id);
  if (nextSignature(body) === undefined) return "a thinking block has an invalid signature";
  if (new Set(calls).size < calls.length || calls.some((id) => !/^[\w-]+$/.test(id ?? "")))
    return "ids of calls must be plain and unique";
  if (
    all.some((block) => "tool_use_id" in block && !calls.includes(block["tool_use_id"] as string))
  )
    return "a result has no call";
  if (all.some(({ type, text }) => type === "text" && text === "")) return "a text is empty";
  if (messages.at(-1)?.role === "assistant" && openSearches(body).length === 0)
    return "a history must not end with an answer";
  for (const [i, message] of messages.entries()) {
    const answered = blocksOf(messages[i + 1] ?? { role: "", content: [] }).map(
      (block) => block["tool_use_id"],
    );
    if (blocksOf(message).some(({ type, id }) => type === "tool_use" && !answered.includes(id)))
      return "a call has no result";
    const endsTurn =
      message.role === "user" && blocksOf(message).some(({ type }) => type !== "tool_result");
    if (endsTurn && openSearches({ messages: messages.slice(0, i) }).length > 0)
      return "a search has no result";
  }
  return undefined;
}

const found = ({ id }: Block): Block => ({
  type: "web_search_tool_result",
  tool_use_id: id,
  content: [
    {
      type: "web_search_result",
      url: "https://example.com/ferry",
      title: "Ferries",
      encrypted_content: "sealed",
      page_age: null,
    },
  ],
});

function claudesAnswer({ text, calls = [], search, isPaused }: Move, body: Body): Response {
  const searching = {
    type: "server_tool_use",
    id: `srvtoolu_${++ids}`,
    name: "web_search",
    input: { query: "ferry" },
  };
  const blocks: readonly Block[] = [
    { type: "thinking", thinking: "", signature: nextSignature(body) },
    ...openSearches(body).map(found),
    ...(search === undefined
      ? []
      : search === "open"
        ? [searching]
        : [searching, found(searching)]),
    ...(text === undefined ? [] : [{ type: "text", text }]),
    ...calls.map(({ name, input = {} }) => ({
      type: "tool_use",
      id: `toolu_${++ids}`,
      name,
      input,
    })),
  ];
  const deltasOf = ({ type, input, ...block }: Block): readonly object[] => {
    if (type === "thinking")
      return [
        { type: "thinking_delta", thinking: "Hm." },
        { type: "signature_delta", signature: block["signature"] },
      ];
    if (type === "text")
      return [...String(block["text"])].map((piece) => ({ type: "text_delta", text: piece }));
    return input === undefined
      ? []
      : [{ type: "input_json_delta", partial_json: JSON.stringify(input) }];
  };
  const usage = { input_tokens: 10, output_tokens: 5 };
  const message = {
    id: `msg_${++ids}`,
    type: "message",
    model: "simulated",
    role: "assistant",
    usage,
  };
  const end = {
    stop_reason: isPaused === true ? "pause_turn" : calls.length > 0 ? "tool_use" : "end_turn",
  };
  if (body.stream !== true) return Response.json({ ...message, ...end, content: blocks });
  return events([
    { type: "message_start", message },
    ...blocks.flatMap((block, index) => [
      {
        type: "content_block_start",
        index,
        content_block: {
          ...block,
          ...("text" in block && { text: "" }),
          ...("input" in block && { input: {} }),
        },
      },
      ...deltasOf(block).map((delta) => ({ type: "content_block_delta", index, delta })),
      { type: "content_block_stop", index },
    ]),
    { type: "message_delta", delta: end, usage },
    { type: "message_stop" },
  ]);
}

export const claude = (provider: Provider): ReturnType<typeof createAnthropic> =>
  createAnthropic({
    apiKey: "simulated",
    baseURL: "http://127.0.0.1/v1",
    fetch: served(provider, claudesProblem, claudesAnswer),
  });

export interface ChatRules {
  /**
   * `needed`: it reasons, and wants that field in every answer of a request with tools. `refused`:
   * it reasons, but takes no such field.
   */
  readonly reasoning?: "needed" | "refused";
  readonly needsTools?: true;
  readonly hasStrictRoles?: true;
}

function chatProblem(
  { messages, tools = [] }: Body,
  { reasoning, needsTools, hasStrictRoles }: ChatRules,
): string | undefined {
  const answers = messages.filter(({ role }) => role === "assistant");
  const withReasoning = answers.filter((one) => one.reasoning_content !== undefined).length;
  if (reasoning === "needed" && tools.length > 0 && withReasoning < answers.length)
    return "the reasoning_content must be passed back to the API";
  if (reasoning !== "needed" && withReasoning > 0)
    return "property 'reasoning_content' is unsupported";
  if (JSON.stringify(messages).includes("sealed"))
    return "it got what only another provider can read";
  if (
    hasStrictRoles &&
    messages.some(({ role }, i) => role === "user" && messages[i - 1]?.role === "tool")
  )
    return "Unexpected role 'user' after role 'tool'";
  const names = [...JSON.stringify(messages).matchAll(/"function":\{"name":"(\w+)"/g)].map(
    ([, name]) => name,
  );
  if (needsTools && names.some((name) => !tools.some((tool) => tool.function?.name === name)))
    return "a tool of the history is not declared";
  let open: readonly string[] = [];
  for (const { role, tool_calls: calls = [], tool_call_id: id } of messages) {
    if (role === "tool" ? !open.includes(id ?? "") : open.length > 0)
      return "calls and results don't match";
    open = role === "tool" ? open.filter((other) => other !== id) : calls.map((call) => call.id);
  }
  return open.length > 0 || messages.at(-1)?.role === "assistant"
    ? "a history must not end with an answer"
    : undefined;
}

/** A model with the chat completions API. */
export function chatModel(
  name: string,
  rules: ChatRules,
  provider: Provider,
): ReturnType<ReturnType<typeof createOpenAICompatible>> {
  const answer = ({ text, calls = [] }: Move, { stream }: Body): Response => {
    // Such ids are not taken by Claude.
    const called = calls.map(({ name: tool, input = {} }, index) => ({
      index,
      id: `functions.${tool}:${index}`,
      function: { name: tool, arguments: JSON.stringify(input) },
    }));
    const delta = {
      content: text,
      ...(rules.reasoning && { reasoning_content: "Hm." }),
      ...(calls.length > 0 && { tool_calls: called }),
    };
    const choice = { index: 0, finish_reason: calls.length > 0 ? "tool_calls" : "stop" };
    return stream === true
      ? events([{ choices: [{ ...choice, delta }] }])
      : Response.json({ choices: [{ ...choice, message: delta }] });
  };
  return createOpenAICompatible({
    name: "chat",
    baseURL: "http://127.0.0.1/v1",
    fetch: served(provider, (body) => chatProblem(body, rules), answer),
  })(name);
}
