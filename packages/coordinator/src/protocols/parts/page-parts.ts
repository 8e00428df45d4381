/** What a chat page is told of a call, beyond the parts that all readers get. */
import type { AnyPart, Json } from "@triad/protocol";

/** `sdk`: also which tools are dynamic, and the calls that a provider runs, as `streamText` does. */
export type PageDetail = "basic" | "sdk";

interface FromProvider {
  /** Set if the provider runs the tool: its own data. The id is the provider's too. */
  readonly provider?: Readonly<Record<string, Readonly<Record<string, Json>>>>;
}

export interface PageCall extends Extract<AnyPart, { type: "call" }>, FromProvider {
  readonly needsApproval?: true;
  readonly dynamic?: true;
}

export interface PageResult extends Extract<AnyPart, { type: "result" }>, FromProvider {}

export type PagePart = Exclude<AnyPart, { type: "call" | "result" }> | PageCall | PageResult;
