/**
 * When a history is shortened, the model is still told which tool calls were left out, so that it
 * does not repeat them. These are the schemas of that report and of the query for it. The report
 * has only names and states, because a provider may have rejected a call's input or result.
 */
import { z } from "zod";
import { list, optional, type Shape, text, whole } from "../wire/schema-parts.ts";

/** Begins the list of a subagent's calls, which its caller gets with the result or the error. */
export const CALL_REPORT_START = "Called agents have made these calls, which are not undone:";

export const OMITTED_RANGES_MAX = 16;
/** For the summary, and for the states as JSON. Both are recorded with a request's selection. */
export const OMITTED_CALLS_LENGTH_MAX = 1_500;

export const omittedCallsQuerySchema = z.object({
  /** Events of the task's conversation. `keepsCalls`: only their results are left out. */
  ranges: list(z.object({ from: whole, to: whole, keepsCalls: z.boolean() }), OMITTED_RANGES_MAX),
  /** This member of an ensemble leaves out rounds of its own, which are no events yet. */
  member: optional(whole),
  /** Also report the events from this number on that a route has hidden (hidden-events.ts). */
  hiddenFrom: optional(whole),
});
export interface OmittedCallsQuery extends Shape<typeof omittedCallsQuerySchema> {}

export const omittedCallsSchema = z.object({
  /** Such as `refund (done), mail (failed)`. */
  summary: text(2 * OMITTED_CALLS_LENGTH_MAX),
  /**
   * For the calls whose result is replaced, by "event tool". If the calls of one tool differ, by
   * "event tool id".
   */
  states: z.record(z.string(), z.string()),
});
export interface OmittedCalls extends Shape<typeof omittedCallsSchema> {}
