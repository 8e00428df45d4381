/** The types of the queries that the HTTP routes pass to the read API after parsing them. */
import type { Requirements } from "@triad/protocol";
import type { z } from "zod";
import type { questionFilter, usageFilter } from "../http/shapes/reports.ts";
import type { taskFilter } from "../http/shapes/task-filter.ts";

export type TaskListQuery = z.output<typeof taskFilter>;
export type QuestionQuery = z.output<typeof questionFilter>;
export type UsageQuery = z.output<typeof usageFilter>;

/**
 * Selects agents in the order of their declaration: the first `limit` whose names contain `like`.
 */
export interface AgentQuery {
  readonly limit?: number;
  readonly like?: string;
}

export interface ExplainRequest {
  readonly input: string;
  readonly requires?: Requirements;
  readonly conversation?: string;
}
