/** All that is outside of Triad in one story: a model, a bank, and the bank's MCP server. */
import { randomUUID } from "node:crypto";
import type { ServerResponse } from "node:http";
import {
  McpHttpServer,
  type McpRequest,
} from "../../../packages/agent-worker/test/support/mcp-http-server.ts";
import { listJobs, type Story } from "../script/story.ts";
import type { Moment, Trace } from "../trace.ts";
import { Bank, REFUSAL } from "./bank.ts";
import type { Bill, Inquiry, PaymentOrder, Setup } from "./contract.ts";
import { Gate } from "./gate.ts";
import { SimulatedModel } from "./model.ts";

export class World {
  readonly gate = new Gate();
  readonly model: SimulatedModel;
  readonly bank: Bank;
  /** How many repeats have begun beside a call that still ran. */
  overlaps = 0;
  hasLateReport = false;
  readonly bills: Bill[] = [];
  private readonly story: Story;
  private readonly trace: Trace;
  /** Who has sent each inquiry. */
  readonly inquirers: Inquiry["sender"][] = [];
  /** The receipts that the code of a job has got, with its task. */
  readonly receivedByCode: { readonly task: string; readonly receipt: string }[] = [];
  /** When the round of each order with a price began. */
  readonly orderedAt = new Map<string, Moment>();
  /** The last round that the code of each task has begun. */
  readonly roundsOfCode = new Map<
    string,
    { readonly at: Moment; readonly tools: readonly string[] }
  >();
  /** The inquiries that have met their transient fault. */
  private readonly failedMarks = new Set<string>();
  private mcp: McpHttpServer | undefined;

  constructor(story: Story, trace: Trace) {
    this.story = story;
    this.trace = trace;
    this.model = new SimulatedModel(story, trace, this.gate);
    this.bank = new Bank(story, trace, this.gate);
  }

  get setup(): Setup {
    const { tools, place, actions, hasLargeValues = false } = this.story;
    return { tools, place, jobs: listJobs(actions), mcpUrl: this.mcp?.url, hasLargeValues };
  }

  async start(): Promise<void> {
    const { tools } = this.story;
    const names = Object.keys(tools).filter((name) => tools[name]?.kind === "mcp");
    if (names.length === 0) return;
    const inputSchema = { type: "object", properties: { order: { type: "string" } } };
    this.mcp = new McpHttpServer();
    this.mcp.tools = names.map((name) => ({ name, inputSchema }));
    this.mcp.call = (response, request) => void this.payOverMcp(request, response);
    await this.mcp.start();
  }

  async stop(): Promise<void> {
    this.gate.open();
    await this.mcp?.stop();
  }

  async pay(order: PaymentOrder, response: ServerResponse): Promise<void> {
    const { call: id, tool, sender } = order;
    const { calls } = this.model;
    // No model has chosen the calls of a job's code.
    if (!calls.has(id)) calls.set(id, { ...sender, id, tool, order: id });
    const text = await this.bank.pay(calls.get(id)!, order, response);
    if (text !== undefined) response.writeHead(text === REFUSAL ? 402 : 200).end(text);
  }

  quote({ call, tool }: Pick<PaymentOrder, "call" | "tool">): string {
    const order = this.model.calls.get(call)?.order ?? call;
    if (!this.orderedAt.has(order)) this.orderedAt.set(order, this.findRoundStart(order));
    return this.bank.quote(order, tool);
  }

  /**
   * A retried step asks its model again, but keeps its answers, so its first response counts. The id
   * of a call that code has made ends with its task.
   */
  private findRoundStart(order: string): Moment {
    const call = this.model.calls.get(order);
    const request = this.model.requests.find(
      ({ task, step, move }) =>
        task === call?.task &&
        step === call.step &&
        move.calls?.some((one) => one.function.name === call.tool),
    );
    return (
      request?.at ?? [...this.roundsOfCode].find(([task]) => order.endsWith(task))?.[1].at ?? 0
    );
  }

  /** Responds with the fault that the code must meet, or with nothing. */
  async inquire(
    { sender, mark, fault, tools, receipts }: Inquiry,
    response: ServerResponse,
  ): Promise<void> {
    const isOver = fault === "fatal" ? this.model.isMended : this.failedMarks.has(mark);
    const answer = isOver ? "" : (fault ?? "");
    this.failedMarks.add(mark);
    const { task, step, agent } = sender;
    this.inquirers.push(sender);
    this.receivedByCode.push(...receipts.map((receipt) => ({ task, receipt })));
    const line = `code: ${this.trace.name(task)} step ${step} ${agent}: ${mark} ${answer}`;
    this.roundsOfCode.set(task, { at: this.trace.note(line), tools });
    await this.gate.pass();
    response.end(answer);
  }

  /** MCP has no idempotency keys, so each request pays. */
  private async payOverMcp({ id, params }: McpRequest, response: ServerResponse): Promise<void> {
    const { order } = (params as { readonly arguments: { readonly order: string } }).arguments;
    const call = this.model.calls.get(order)!;
    const text = await this.bank.pay(
      call,
      { sender: call, key: randomUUID(), sentAtMs: Date.now() },
      response,
    );
    if (text === undefined) return;
    const result = { content: [{ type: "text", text }], isError: text === REFUSAL };
    response.writeHead(200, { "content-type": "application/json" });
    response.end(JSON.stringify({ jsonrpc: "2.0", id, result }));
  }
}
