/**
 * POST /v1/responses. Texts are messages, tool calls of agents are calls of an MCP server named `triad`, which clients show but don't execute. A message whose
 * text became void is missing in the final response.
 */
import type { CallPart, Json, Part, ResultPart, Usage } from "@triad/protocol";
import { questionText } from "../parts/questions.ts";
import type { About } from "./chat-completions.ts";
import { TaskFailed } from "./errors.ts";
import { type AnswerEnd, type AnswerParts, cutBy } from "./shown-answer.ts";

interface TextContent {
  readonly type: "output_text";
  readonly text: string;
  readonly annotations: readonly [];
  readonly logprobs: readonly [];
}
interface MessageItem {
  readonly type: "message";
  readonly id: string;
  readonly role: "assistant";
  readonly status: "in_progress" | "completed" | "incomplete";
  readonly content: readonly TextContent[];
}
interface CallItem {
  readonly type: "mcp_call";
  readonly id: string;
  readonly server_label: "triad";
  readonly name: string;
  readonly arguments: string;
  readonly status: "in_progress" | "completed" | "failed";
  readonly output: string | null;
  readonly error: string | null;
  readonly approval_request_id: null;
}
type Item = MessageItem | CallItem;
/** An event of the stream. Its number is added later. */
export interface ResponseEvent {
  readonly type: string;
  readonly [field: string]: unknown;
}

const usageOf = ({ tokensIn, tokensOut }: Usage): object => ({
  input_tokens: tokensIn,
  input_tokens_details: { cached_tokens: 0 },
  output_tokens: tokensOut,
  output_tokens_details: { reasoning_tokens: 0 },
  total_tokens: tokensIn + tokensOut,
});
const contentOf = (text: string): TextContent => ({ type: "output_text", text, annotations: [], logprobs: [] });
const textOf = (value: Json | undefined): string => (typeof value === "string" ? value : JSON.stringify(value ?? null));

export class Response {
  private readonly about: About & { readonly previous: string | null };
  private readonly items: (Item | undefined)[] = [];
  /** The message that is being written. */
  private message: { readonly index: number; readonly id: string; text: string } | undefined;

  constructor(about: About & { readonly previous: string | null }) {
    this.about = about;
  }

  /** Every event up to the end. The last one has the whole response. @param beforeQuestion gets the texts of a response that ends with a question */
  async *events(parts: AnswerParts, beforeQuestion: (texts: readonly string[]) => Promise<void>): AsyncGenerator<ResponseEvent, void> {
    try {
      yield { type: "response.created", response: this.whole("in_progress") };
      yield { type: "response.in_progress", response: this.whole("in_progress") };
      let next = await parts.next();
      for (; next.done !== true; next = await parts.next()) yield* this.take(next.value);
      if (next.value === undefined) return;
      if (next.value.type === "waits") {
        yield* this.close();
        await beforeQuestion(this.items.flatMap((item) => (item?.type === "message" ? item.content.map(({ text }) => text) : [])));
      }
      yield* this.finish(next.value);
    } catch (error) {
      if (!(error instanceof TaskFailed)) throw error;
      yield* this.close("incomplete");
      const { message, code } = error.body.error;
      yield { type: "response.failed", response: { ...this.whole("failed"), error: { code, message } } };
    } finally {
      await parts.return(undefined);
    }
  }

  private *finish(end: AnswerEnd): Generator<ResponseEvent> {
    for (const question of end.type === "waits" ? end.questions : []) {
      yield* this.close();
      yield* this.write(questionText(question));
    }
    yield* this.close();
    const cut = cutBy(end);
    const status = cut === undefined ? "completed" : "incomplete";
    const response = {
      ...this.whole(status),
      usage: usageOf(end.usage),
      ...(cut === undefined ? {} : { incomplete_details: { reason: cut === "length" ? "max_output_tokens" : "content_filter" } }),
    };
    yield { type: `response.${status}`, response };
  }

  private *take(part: Part): Generator<ResponseEvent> {
    if (part.type === "text") yield* this.write(part.text);
    else if (part.type === "void") {
      const index = this.message?.index;
      yield* this.close("incomplete");
      if (index !== undefined) this.items[index] = undefined;
      if (part.kept !== "") yield* this.write(part.kept);
    } else {
      yield* this.close();
      if (part.type === "call") yield* this.call(part);
      else if (part.type === "result") yield* this.result(part);
    }
  }

  private *write(text: string): Generator<ResponseEvent> {
    if (this.message === undefined) {
      const index = this.items.length;
      this.message = { index, id: `msg_${this.about.id}_${index}`, text: "" };
      const item = this.messageItem("in_progress", []);
      this.items.push(item);
      yield { type: "response.output_item.added", output_index: index, item };
      yield { type: "response.content_part.added", ...this.place, part: contentOf("") };
    }
    this.message.text += text;
    yield { type: "response.output_text.delta", ...this.place, delta: text, logprobs: [] };
  }

  private get place(): object {
    return { item_id: this.message?.id, output_index: this.message?.index, content_index: 0 };
  }

  private messageItem(status: MessageItem["status"], content: readonly TextContent[]): MessageItem {
    return { type: "message", id: this.message?.id ?? "", role: "assistant", status, content };
  }

  private *close(status: "completed" | "incomplete" = "completed"): Generator<ResponseEvent> {
    if (this.message === undefined) return;
    const { index, text } = this.message;
    const part = contentOf(text);
    const item = this.messageItem(status, [part]);
    this.items[index] = item;
    yield { type: "response.output_text.done", ...this.place, text, logprobs: [] };
    yield { type: "response.content_part.done", ...this.place, part };
    yield { type: "response.output_item.done", output_index: index, item };
    this.message = undefined;
  }

  private *call({ id, tool, input }: CallPart): Generator<ResponseEvent> {
    const item: CallItem = {
      ...{ type: "mcp_call", id: `mcp_${id}`, server_label: "triad", name: tool, arguments: textOf(input), status: "in_progress" },
      ...{ output: null, error: null, approval_request_id: null },
    };
    const place = { item_id: item.id, output_index: this.items.length };
    this.items.push(item);
    yield { type: "response.output_item.added", output_index: place.output_index, item };
    yield { type: "response.mcp_call.in_progress", ...place };
    yield { type: "response.mcp_call_arguments.done", ...place, arguments: item.arguments };
  }

  private *result({ id, output, error, refused }: ResultPart): Generator<ResponseEvent> {
    const index = this.items.findIndex((item) => item?.id === `mcp_${id}`);
    const begun = this.items[index];
    // The call was part of an earlier response.
    if (begun?.type !== "mcp_call") return;
    const problem = refused === true ? "a person did not allow this call" : (error ?? null);
    const status = problem === null ? "completed" : "failed";
    const item: CallItem = { ...begun, status, output: problem === null ? textOf(output) : null, error: problem };
    this.items[index] = item;
    yield { type: `response.mcp_call.${status}`, item_id: item.id, output_index: index };
    yield { type: "response.output_item.done", output_index: index, item };
  }

  private whole(status: string): object {
    const { id, model, created, previous } = this.about;
    const output = this.items.filter((item) => item !== undefined);
    return {
      ...{ id, object: "response", created_at: created, status, model, output, previous_response_id: previous },
      ...{
        error: null,
        incomplete_details: null,
        instructions: null,
        metadata: {},
        parallel_tool_calls: true,
        temperature: null,
        top_p: null,
      },
      ...{ tool_choice: "auto", tools: [], usage: null, text: { format: { type: "text" } }, store: true },
    };
  }
}
