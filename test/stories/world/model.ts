/**
 * The simulated model of one story. It writes a mark with each round, and does the first round of
 * its job whose mark is not in the request. It keeps every request as evidence.
 */
import type { ServerResponse } from "node:http";
import { type Call, hasChatAgent, listJobs, type ModelFault, type Story } from "../script/story.ts";
import type { Moment, Trace } from "../trace.ts";
import {
  readText,
  sendCompletion,
  sendError,
  sendHalfCompletion,
  type WireCall,
  type WireRequest,
} from "./chat-completions.ts";
import {
  findReportJob,
  isReport,
  PADDING,
  RESEARCHER,
  type Sender,
  TOKENS_PER_RESPONSE,
} from "./contract.ts";
import type { Gate } from "./gate.ts";

export const SUMMARY = "SUMMARY";
/** A summary forgets all payments. */
const KEPT_IN_SUMMARY = /\[job[^\]]+\]|secret-of-\w+/g;
const FAILED_CALL = /The bank|outcome is unknown|fetch failed|TRIAD_FACT_CONFLICT/;
const CALLS_PER_ORDER_MAX = 3;
const FAULT_STATUS = { overloaded: 529, rateLimited: 429, unavailable: 503 };
const FILTERED = { content: "", tokens: 1, finishReason: "content_filter" };
/** More than the attempts of a step. */
const UNAVAILABLE_REQUESTS = 4;

interface Move {
  readonly content: string;
  readonly calls?: readonly WireCall[];
  readonly fault?: ModelFault | undefined;
}

export interface ModelRequest extends Sender {
  readonly at: Moment;
  readonly body: WireRequest;
  /** All messages after the instructions. */
  readonly text: string;
  readonly move: Move;
  /** When the whole response was sent. */
  answeredAt?: Moment;
}

export interface ToolCall extends Sender {
  readonly id: string;
  readonly tool: string;
  /** The id of the call that the script has wanted. Its repeats have the same. */
  readonly order: string;
}

export class SimulatedModel {
  readonly requests: ModelRequest[] = [];
  readonly calls = new Map<string, ToolCall>();
  /** Fatal faults are over. */
  isMended = false;
  /** The tasks whose marks no longer count, once for each time. */
  readonly startedOver: string[] = [];
  private readonly story: Story;
  private readonly trace: Trace;
  private readonly gate: Gate;

  constructor(story: Story, trace: Trace, gate: Gate) {
    this.story = story;
    this.trace = trace;
    this.gate = gate;
  }

  async respond(from: Sender, body: WireRequest, response: ServerResponse): Promise<void> {
    // A chat agent has one step, but the invariants tell rounds apart by it.
    const sender = hasChatAgent(this.story) ? { ...from, step: body.messages.length } : from;
    const text = JSON.stringify(body.messages.slice(1));
    const move = this.decide(sender, body, text);
    const { content, calls = [], fault } = move;
    const said =
      fault ?? [content, ...calls.map((call) => `${call.function.name}#${call.id}`)].join(" ");
    const at = this.trace.note(
      `model: ${this.trace.name(sender.task)} step ${sender.step} ${sender.agent}: ${said}`,
    );
    const request: ModelRequest = { ...sender, at, body, text, move };
    this.requests.push(request);
    await this.gate.pass();
    if (response.destroyed) return;
    if (fault === "cut") return sendHalfCompletion(response);
    if (fault === "fatal") return sendCompletion(body, response, FILTERED);
    if (fault !== undefined && fault !== "empty")
      return sendError(response, FAULT_STATUS[fault], `simulated fault: ${fault}`);
    request.answeredAt = this.trace.now;
    sendCompletion(body, response, {
      ...(fault ? { content: "" } : move),
      tokens: TOKENS_PER_RESPONSE,
    });
  }

  private decide(sender: Sender, body: WireRequest, text: string): Move {
    // Triad asks again with less of the history, which may lack the marks.
    const last = this.requests.findLast(
      ({ task, agent }) => task === sender.task && agent === sender.agent,
    );
    const isStillRefused = last?.move.fault === "fatal" && !this.isMended;
    return isStillRefused ? last.move : this.chooseMove(sender, body, text);
  }

  private chooseMove(sender: Sender, body: WireRequest, text: string): Move {
    if (readText(body.messages.at(-1)!).includes("Sum up the conversation"))
      return { content: [SUMMARY, ...new Set(text.match(KEPT_IN_SUMMARY))].join(" ") };
    // After a hand-off, the step has another input.
    const { input } = this.requests.find(({ task }) => task === sender.task) ?? sender;
    const jobs = listJobs(this.story.actions);
    const job = isReport(input)
      ? findReportJob(jobs, input)
      : jobs.find(({ id }) => input.includes(id));
    if (job === undefined || sender.agent === "writer") return { content: "Finished." };
    const tools = body.tool_choice === "none" ? [] : (body.tools ?? []);
    const offered = tools.map((tool) => tool.function.name);
    const repeats = this.listFailedCalls(sender, body).flatMap(
      ({ tool, order }) => this.createCall(sender, tool, offered, order) ?? [],
    );
    if (repeats.length > 0) return { content: "I try again.", calls: repeats };
    const pass = this.startedOver.filter((task) => task === sender.task).length;
    // After a click, another task of a chat agent goes on with the job.
    const owner = hasChatAgent(this.story) ? "chat" : this.trace.name(sender.task);
    for (const [n, round] of job.rounds.entries()) {
      const mark = `[${job.id} ${owner} round ${pass}.${n}]`;
      if (text.includes(mark)) continue;
      const wanted = round.handsOff ? [...round.calls, "transfer_to_"] : round.calls;
      const calls = wanted.flatMap((call) => this.createCall(sender, call, offered) ?? []);
      if (calls.length > 0) return this.addFault({ content: mark, calls }, round.fault);
    }
    // A model that must answer is not asked again, so its silence would be a fatal fault.
    const mustAnswer = body.tool_choice === "none" && job.fault === "empty";
    return this.addFault({ content: `Finished ${job.id}.` }, mustAnswer ? undefined : job.fault);
  }

  /** The user's calls whose last try has an error in this request. */
  private listFailedCalls({ task, user }: Sender, { messages }: WireRequest): readonly ToolCall[] {
    const { repeats, tools } = this.story;
    return messages.flatMap((message) => {
      const call = this.calls.get(message.tool_call_id ?? "");
      if (repeats === undefined || call === undefined || !(call.tool in tools)) return [];
      const tries = [...this.calls.values()].filter(({ order }) => order === call.order);
      const isOpen = tries.at(-1) === call && tries.length < CALLS_PER_ORDER_MAX;
      const isDue = call.user === user && (repeats === "atOnce" || call.task !== task);
      return isOpen && isDue && FAILED_CALL.test(readText(message)) ? [call] : [];
    });
  }

  private addFault(move: Move, fault: ModelFault | undefined): Move {
    const tries = this.requests.filter((request) => request.move.content === move.content).length;
    const failingTries = fault === "unavailable" ? UNAVAILABLE_REQUESTS : 1;
    const isOver = fault === "fatal" ? this.isMended : tries >= failingTries;
    return isOver ? move : { ...move, fault };
  }

  /** Undefined if the agent lacks such a tool. */
  private createCall(
    sender: Sender,
    call: Call,
    offered: readonly string[],
    order?: string,
  ): WireCall | undefined {
    const tool = offered.find((name) =>
      typeof call === "string"
        ? name.startsWith(call)
        : name.startsWith("ask_") && (name === `ask_${RESEARCHER}`) === Boolean(call.isBackground),
    );
    if (tool === undefined) return undefined;
    // Behind a route, Triad replaces short ids. The invariants find results by these.
    const suffix = this.story.channel === "ownRoute" ? "-of-the-routes-chat" : "";
    const id = `call${this.calls.size + 1}${suffix}`;
    this.calls.set(id, { ...sender, id, tool, order: order ?? id });
    const input = this.createInput(call, id, sender.space);
    return { id, function: { name: tool, arguments: JSON.stringify(input) } };
  }

  /** All calls of a tool are equal, unless an MCP server has to learn their id. */
  private createInput(call: Call, id: string, space: string): object {
    const { message = "", question = "" } = this.story.hasLargeValues ? PADDING : {};
    if (typeof call !== "string") return { input: `Do ${call.id}.${message}` };
    const traits = this.story.tools[call];
    if (traits === undefined) return {};
    return { order: traits.kind === "mcp" ? id : space + question };
  }
}
