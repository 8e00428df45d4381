/**
 * The simulated bank of one story. Its ledger is the truth. The money moves when a request arrives,
 * whatever happens to the response. A known key moves none. As at Stripe, it gets 409 while its first
 * request runs, and the stored answer afterwards.
 */
import type { ServerResponse } from "node:http";
import type { Story, Traits } from "../script/story.ts";
import type { Moment, Trace } from "../trace.ts";
import type { PaymentOrder, UndoOrder } from "./contract.ts";
import type { Gate } from "./gate.ts";
import type { ToolCall } from "./model.ts";

export const REFUSAL = "The bank refuses.";

export interface Try {
  readonly call: ToolCall;
  readonly at: Moment;
  /** The bank has sent the receipt. It may still have been lost. */
  isAnswered?: true;
  /** It was sent before its payment's undo, and the network has delayed it until afterwards. */
  readonly wasOvertaken?: true | undefined;
}

export interface Payment extends Try {
  readonly receipt: string;
  /** The task that has sent the first request. */
  readonly task: string;
  readonly sentAtMs: number;
  readonly key: string;
  readonly user: string | undefined;
  readonly terms: PaymentOrder["terms"];
  readonly traits: Traits;
  /** All requests with its key. */
  readonly tries: Try[];
  readonly undos: { readonly key: string; readonly at: Moment; readonly atMs: number }[];
  /** The staff has told Triad the receipt, so the tool's code has not ended. */
  isConfirmedByHand?: true;
  /** An operator has fixed the cause of its failed undo, and has that run again. */
  isUndoFixed?: true;
}

/** Whether it was made before this moment, and not undone before it. */
export const stands = (payment: Payment, at: Moment = Number.POSITIVE_INFINITY): boolean =>
  payment.at < at && payment.undos.every((undo) => undo.at >= at);

/** The code of a job puts the position of a call into its input, so such calls are not equal. */
export const readPosition = (input: string): string | undefined =>
  /"(\d+) of space/.exec(input)?.[1];

export const isAtPosition = ({ call }: Payment, position: string | undefined): boolean =>
  position === undefined || call.id.includes(`-${position}-t-`);

type Order = Pick<PaymentOrder, "sender" | "key" | "sentAtMs" | "terms">;

export class Bank {
  readonly ledger: Payment[] = [];
  private readonly keysInUse = new Set<string>();
  /** By the tool. */
  private readonly declinedKeys = new Map<string, string>();
  /** How often the price of each order was looked up. */
  private readonly lookups = new Map<string, number>();
  private requestsWithoutKey = 0;
  private readonly tools: Story["tools"];
  private readonly trace: Trace;
  private readonly gate: Gate;

  constructor({ tools }: Story, trace: Trace, gate: Gate) {
    this.tools = tools;
    this.trace = trace;
    this.gate = gate;
  }

  listPayments(tool: string): readonly Payment[] {
    return this.ledger.filter(({ call }) => call.tool === tool);
  }

  /** The price of an order rises with each lookup, but not after the order is paid. */
  quote(order: string, tool: string): string {
    const rises = Math.min(this.lookups.get(order) ?? 0, this.tools[tool]?.priceRises ?? 0);
    this.lookups.set(order, rises + 1);
    const paid = this.ledger.find(({ tries }) => tries.some(({ call }) => call.order === order));
    return paid?.terms ?? `${200 + 50 * rises} euros`;
  }

  /** Returns the receipt or the refusal to send, unless a fault has taken the response. */
  async pay(call: ToolCall, sent: Order, response: ServerResponse): Promise<string | undefined> {
    const order = { ...sent, key: sent.key || `request ${++this.requestsWithoutKey}` };
    const fault = this.tools[call.tool]?.bank;
    if (fault === "declines" && !this.declinedKeys.has(call.tool))
      this.declinedKeys.set(call.tool, order.key);
    if (fault === "refuses" || this.declinedKeys.get(call.tool) === order.key) {
      this.trace.note(`bank: refuses ${call.tool}#${call.id}`);
      await this.gate.pass();
      return REFUSAL;
    }
    const payment = this.book(call, order);
    const attempt = payment.tries.at(-1)!;
    const count = this.listPayments(call.tool).flatMap(({ tries }) => tries).length;
    if (this.keysInUse.has(order.key)) {
      this.trace.note(`bank: the key of ${payment.receipt} is in use`);
      response.writeHead(409).end("The bank has this key in use.");
      return undefined;
    }
    this.keysInUse.add(order.key);
    await this.gate.pass();
    this.keysInUse.delete(order.key);
    if (fault === undefined || fault === "declines" || count > (fault === "dropsTwice" ? 2 : 1)) {
      if (!response.destroyed) attempt.isAnswered = true;
      return payment.receipt;
    }
    // Without a key, 503 would say that nothing has happened.
    if (fault === "gatewayFails") response.writeHead(sent.key ? 503 : 504).end("The bank is away.");
    else if (fault !== "hangs") response.destroy();
    return undefined;
  }

  async undo({ result, key }: UndoOrder, response: ServerResponse): Promise<void> {
    const payment = this.ledger.find(({ receipt }) => String(result).startsWith(receipt));
    const fails = payment?.traits.undo === "fails" && !payment.isUndoFixed;
    const at = this.trace.note(`bank: undo of ${payment?.receipt}${fails ? " fails" : ""}`);
    if (payment === undefined) this.trace.fail("undo/of-nothing", JSON.stringify(result));
    else if (!fails) payment.undos.push({ key, at, atMs: Date.now() });
    const isLost = payment?.traits.undo === "drops" && payment.undos.length === 1;
    await this.gate.pass();
    if (isLost) response.destroy();
    else response.writeHead(fails ? 409 : 200).end(fails ? "The bank takes nothing back." : "");
  }

  private book(call: ToolCall, { sender: { task, user }, key, sentAtMs, terms }: Order): Payment {
    const known = this.ledger.find((payment) => payment.key === key);
    const receipt = known?.receipt ?? `receipt${100 + this.ledger.length}`;
    const at = this.trace.note(
      `bank: ${call.tool}#${call.id} gets ${receipt}${known ? " again" : ""}${terms ? ` for ${terms}` : ""}`,
    );
    const traits = this.tools[call.tool]!;
    const payment: Payment = known ?? {
      call,
      at,
      receipt,
      task,
      sentAtMs,
      key,
      user,
      terms,
      traits,
      tries: [],
      undos: [],
    };
    if (known === undefined) this.ledger.push(payment);
    const [undo] = payment.undos;
    payment.tries.push({ call, at, wasOvertaken: (undo && sentAtMs < undo.atMs) || undefined });
    return payment;
  }
}
