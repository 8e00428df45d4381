/** Generates the manual's table of limits from the constants that enforce them. */
import { table } from "../markdown.ts";
import { AGENT_LIMITS } from "./agents.ts";
import { CHAT_LIMITS } from "./chats.ts";
import { CLUSTER_LIMITS } from "./clusters.ts";
import { TASK_LIMITS } from "./tasks.ts";

const SECTIONS = {
  "Agents, tools and steps": AGENT_LIMITS,
  "Tasks, files and tenants": TASK_LIMITS,
  "Chats and APIs": CHAT_LIMITS,
  "Clusters and storage": CLUSTER_LIMITS,
};

export function formatLimits(): string {
  return Object.entries(SECTIONS)
    .map(([title, rows]) => `## ${title}\n${table(["what", "limit"], Object.entries(rows))}`)
    .join("\n\n");
}
