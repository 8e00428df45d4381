/**
 * Builds the response and the events of POST /v1/responses. Texts become messages. The agents' tool
 * calls become calls of an MCP server named `triad`, which clients show but don't execute.
 * Reasoning, sources and images have their own forms. A message whose text was discarded is left
 * out of the final response.
 */
import type {
  AnyPart,
  CallPart,
  FileView,
  Json,
  ResultPart,
  SourcePart,
  Usage,
} from "@triad/protocol";
import { formatQuestion } from "../parts/questions.ts";
import type { About } from "./chat-completions.ts";
import { TaskFailed } from "./errors.ts";
import { type AnswerEnd, type AnswerParts, cutBy, endsText, toCitations } from "./shown-answer.ts";

interface TextContent {
  readonly type: "output_text";
  readonly text: string;
  readonly annotations: readonly object[];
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
interface OtherItem {
  readonly type: "reasoning" | "image_generation_call";
  readonly id: string;
  readonly [field: string]: unknown;
}
type Item = MessageItem | CallItem | OtherItem;
/** An event of the stream. Its number is added later. */
export interface ResponseEvent {
  readonly type: string;
  readonly [field: string]: unknown;
}

const toUsage = ({ tokensIn, tokensOut }: Usage): object => ({
  input_tokens: tokensIn,
  input_tokens_details: { cached_tokens: 0 },
  output_tokens: tokensOut,
  output_tokens_details: { reasoning_tokens: 0 },
  total_tokens: tokensIn + tokensOut,
});
const toTextContent = (text: string, annotations: readonly object[] = []): TextContent => ({
  type: "output_text",
  text,
  annotations,
  logprobs: [],
});
const getText = (value: Json | undefined): string =>
  typeof value === "string" ? value : JSON.stringify(value ?? null);

export class Response {
  private readonly metadata: About & { readonly previous: string | null };
  private readonly items: (Item | undefined)[] = [];
  /** The message that is being written. */
  private message: { readonly index: number; readonly id: string; text: string } | undefined;
  private reasoning: { readonly index: number; readonly id: string; text: string } | undefined;
  /** Sources that will be attached to the next message that ends. */
  private readonly sources: SourcePart[] = [];
  private readonly readImage: (file: FileView) => Promise<string | undefined>;

  /** @param readImage the bytes of a picture as base64. Undefined for any other file */
  constructor(
    metadata: About & { readonly previous: string | null },
    readImage: (file: FileView) => Promise<string | undefined>,
  ) {
    this.metadata = metadata;
    this.readImage = readImage;
  }

  /**
   * Every event up to the end. The last one has the whole response.
   * @param beforeQuestion gets the texts of a response that ends with a question
   */
  async *events(
    parts: AnswerParts,
    beforeQuestion: (texts: readonly string[]) => Promise<void>,
  ): AsyncGenerator<ResponseEvent, void> {
    try {
      yield { type: "response.created", response: this.buildResponse("in_progress") };
      yield { type: "response.in_progress", response: this.buildResponse("in_progress") };
      let next = await parts.next();
      for (; next.done !== true; next = await parts.next()) yield* this.translatePart(next.value);
      if (next.value === undefined) return;
      if (next.value.type === "waits") {
        yield* this.close();
        await beforeQuestion(
          this.items.flatMap((item) =>
            item?.type === "message" ? item.content.map(({ text }) => text) : [],
          ),
        );
      }
      if (next.value.type === "end") yield* this.pictures(next.value.files ?? []);
      yield* this.finish(next.value);
    } catch (error) {
      if (!(error instanceof TaskFailed)) throw error;
      yield* this.close("incomplete");
      const { message, code } = error.body.error;
      yield {
        type: "response.failed",
        response: { ...this.buildResponse("failed"), error: { code, message } },
      };
    } finally {
      await parts.return(undefined);
    }
  }

  private *finish(end: AnswerEnd): Generator<ResponseEvent> {
    for (const question of end.questions) {
      yield* this.close();
      yield* this.write(formatQuestion(question));
    }
    yield* this.close();
    const cut = cutBy(end);
    const status = cut === undefined ? "completed" : "incomplete";
    const response = {
      ...this.buildResponse(status),
      usage: toUsage(end.usage),
      ...(cut === undefined
        ? {}
        : {
            incomplete_details: {
              reason: cut === "length" ? "max_output_tokens" : "content_filter",
            },
          }),
    };
    yield { type: `response.${status}`, response };
  }

  private *translatePart(part: AnyPart): Generator<ResponseEvent> {
    if (part.type === "text") yield* this.write(part.text);
    else if (part.type === "reasoning") yield* this.writeReasoning(part.text);
    else if (part.type === "source") this.sources.push(part);
    else if (part.type === "void") {
      const index = this.message?.index;
      yield* this.close("incomplete");
      if (index !== undefined) this.items[index] = undefined;
      if (part.kept !== "") yield* this.write(part.kept);
    } else if (endsText(part)) {
      yield* this.close();
      if (part.type === "call") yield* this.call(part);
      else if (part.type === "result") yield* this.result(part);
    }
  }

  private async *pictures(files: readonly FileView[]): AsyncGenerator<ResponseEvent> {
    for (const file of files) {
      const result = await this.readImage(file);
      if (result === undefined) continue;
      yield* this.close();
      const index = this.items.length;
      const item: OtherItem = {
        type: "image_generation_call",
        id: `ig_${this.metadata.id}_${index}`,
        status: "completed",
        result,
      };
      this.items.push(item);
      yield {
        type: "response.output_item.added",
        output_index: index,
        item: { ...item, status: "in_progress", result: null },
      };
      yield { type: "response.output_item.done", output_index: index, item };
    }
  }

  private *writeReasoning(text: string): Generator<ResponseEvent> {
    if (text === "") return;
    const isNew = this.reasoning === undefined;
    if (isNew) yield* this.close();
    this.reasoning ??= {
      index: this.items.length,
      id: `rs_${this.metadata.id}_${this.items.length}`,
      text: "",
    };
    const { id, index } = this.reasoning;
    const position = { item_id: id, output_index: index, summary_index: 0 };
    if (isNew) {
      this.items.push({ type: "reasoning", id, summary: [] });
      yield { type: "response.output_item.added", output_index: index, item: this.items[index] };
      yield {
        type: "response.reasoning_summary_part.added",
        ...position,
        part: { type: "summary_text", text: "" },
      };
    }
    this.reasoning.text += text;
    yield { type: "response.reasoning_summary_text.delta", ...position, delta: text };
  }

  private *endReasoning(): Generator<ResponseEvent> {
    if (this.reasoning === undefined) return;
    const { id, index, text } = this.reasoning;
    const [position, part] = [
      { item_id: id, output_index: index, summary_index: 0 },
      { type: "summary_text", text },
    ];
    this.items[index] = { type: "reasoning", id, summary: [part] };
    this.reasoning = undefined;
    yield { type: "response.reasoning_summary_text.done", ...position, text };
    yield { type: "response.reasoning_summary_part.done", ...position, part };
    yield { type: "response.output_item.done", output_index: index, item: this.items[index] };
  }

  private *write(text: string): Generator<ResponseEvent> {
    yield* this.endReasoning();
    if (this.message === undefined) {
      const index = this.items.length;
      this.message = { index, id: `msg_${this.metadata.id}_${index}`, text: "" };
      const item = this.messageItem("in_progress", []);
      this.items.push(item);
      yield { type: "response.output_item.added", output_index: index, item };
      yield { type: "response.content_part.added", ...this.textPosition, part: toTextContent("") };
    }
    this.message.text += text;
    yield { type: "response.output_text.delta", ...this.textPosition, delta: text, logprobs: [] };
  }

  private get textPosition(): object {
    return { item_id: this.message?.id, output_index: this.message?.index, content_index: 0 };
  }

  private messageItem(status: MessageItem["status"], content: readonly TextContent[]): MessageItem {
    return { type: "message", id: this.message?.id ?? "", role: "assistant", status, content };
  }

  private *close(status: "completed" | "incomplete" = "completed"): Generator<ResponseEvent> {
    yield* this.endReasoning();
    if (this.message === undefined) return;
    const { index, text } = this.message;
    const annotations = this.sources
      .splice(0)
      .flatMap((source) =>
        toCitations(source, text.length).map((one) => ({ type: "url_citation", ...one })),
      );
    for (const [at, annotation] of annotations.entries())
      yield {
        type: "response.output_text.annotation.added",
        ...this.textPosition,
        annotation_index: at,
        annotation,
      };
    const part = toTextContent(text, annotations);
    const item = this.messageItem(status, [part]);
    this.items[index] = item;
    yield { type: "response.output_text.done", ...this.textPosition, text, logprobs: [] };
    yield { type: "response.content_part.done", ...this.textPosition, part };
    yield { type: "response.output_item.done", output_index: index, item };
    this.message = undefined;
  }

  private *call({ id, tool, input }: CallPart): Generator<ResponseEvent> {
    const item: CallItem = {
      type: "mcp_call",
      id: `mcp_${id}`,
      server_label: "triad",
      name: tool,
      arguments: getText(input),
      status: "in_progress",
      output: null,
      error: null,
      approval_request_id: null,
    };
    const position = { item_id: item.id, output_index: this.items.length };
    this.items.push(item);
    yield { type: "response.output_item.added", output_index: position.output_index, item };
    yield { type: "response.mcp_call.in_progress", ...position };
    yield { type: "response.mcp_call_arguments.done", ...position, arguments: item.arguments };
  }

  private *result({ id, output, error, refused }: ResultPart): Generator<ResponseEvent> {
    const index = this.items.findIndex((item) => item?.id === `mcp_${id}`);
    const callItem = this.items[index];
    // The call was part of an earlier response.
    if (callItem?.type !== "mcp_call") return;
    const problem = refused === true ? "a person did not allow this call" : (error ?? null);
    const status = problem === null ? "completed" : "failed";
    const item: CallItem = {
      ...callItem,
      status,
      output: problem === null ? getText(output) : null,
      error: problem,
    };
    this.items[index] = item;
    yield { type: `response.mcp_call.${status}`, item_id: item.id, output_index: index };
    yield { type: "response.output_item.done", output_index: index, item };
  }

  private buildResponse(status: string): object {
    const { id, model, created, previous } = this.metadata;
    const output = this.items.filter((item) => item !== undefined);
    return {
      id,
      object: "response",
      created_at: created,
      status,
      model,
      output,
      previous_response_id: previous,

      error: null,
      incomplete_details: null,
      instructions: null,
      metadata: {},
      parallel_tool_calls: true,
      temperature: null,
      top_p: null,
      tool_choice: "auto",
      tools: [],
      usage: null,
      text: { format: { type: "text" } },
      store: true,
    };
  }
}
