/**
 * The settings for callers with the permission `chat`: which agents they may use, and how many
 * tasks a minute they may open. They are set through the environment only, and are the same for all
 * coordinators.
 */
import type { CoordinatorOptions } from "@triad/coordinator/main";
import { CHAT_TASKS_PER_MINUTE_DEFAULT, isToken } from "@triad/protocol/words";
import { resolveSettings, type Setting } from "./configuration.ts";
import { type Parsed, parseIntegerInRange } from "./values.ts";

const agents: Setting<readonly string[]> = {
  flag: "TRIAD_CHAT_AGENTS",
  env: "TRIAD_CHAT_AGENTS",
  key: "chatAgents",
  fallback: [],
  parse: parseAgents,
};

const tasksPerMinute: Setting<number> = {
  flag: "TRIAD_CHAT_TASKS_PER_MINUTE",
  env: "TRIAD_CHAT_TASKS_PER_MINUTE",
  key: "chatTasksPerMinute",
  fallback: CHAT_TASKS_PER_MINUTE_DEFAULT,
  parse: (word) => parseIntegerInRange(word, 1, 1_000_000),
};

function parseAgents(text: string): Parsed<readonly string[]> {
  const names = text.split(",").map((name) => name.trim());
  return names.every(isToken)
    ? { ok: true, value: names }
    : { ok: false, problem: "must be names of agents, separated by commas" };
}

export function chatRules(
  env: Readonly<Record<string, string | undefined>> = process.env,
): CoordinatorOptions["chat"] {
  return resolveSettings({ agents, tasksPerMinute }, { flags: {}, env, file: {} });
}
