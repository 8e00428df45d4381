/** Checks the flags of `triad replay`. */
import { readFileSync } from "node:fs";
import type { ReplayChanges } from "@triad/agent-worker/replay";
import type { TaskFilter } from "@triad/client";
import {
  isFactName,
  isId,
  type Json,
  messageOf,
  parsedJson,
  TriadError,
} from "@triad/protocol/words";
import { filterOf, type ListFlags } from "../commands/tasks/list.ts";
import { readTextFile } from "../run/text-file.ts";
import { parseIntegerInRange, parsePath } from "../settings/values.ts";
import { note, shown } from "../terminal/output.ts";

export interface ReplayFlags extends Omit<ListFlags, "status" | "limit"> {
  readonly last?: string;
  readonly task?: string;
  readonly input?: string;
  readonly fact?: readonly string[];
  readonly runtimeContext?: string;
  readonly keep?: string;
  readonly ask?: "changed" | "always";
  readonly liveReads?: boolean;
  readonly allowModel?: readonly string[];
  readonly budget?: string;
  readonly concurrency?: string;
  readonly show?: string;
}

export interface ReplayPlan {
  readonly task: string | undefined;
  readonly filter: TaskFilter;
  readonly last: number;
  readonly changes: ReplayChanges;
  readonly budgetUsd: number;
  readonly concurrency: number;
  readonly show: number;
}

const FILTER_FLAGS = ["last", "agent", "score", "below", "since", "find"] as const;
const SINGLE_TASK_FLAGS = ["input", "fact", "keep"] as const;

const usage = (problem: string): TriadError => new TriadError("TRIAD_USAGE", `replay: ${problem}`);

/** @throws TriadError TRIAD_USAGE */
export function planOf(flags: ReplayFlags): ReplayPlan {
  const { variant, ...selection } = flags;
  const { task, input, fact, runtimeContext, keep, budget = "5" } = flags;
  const [misplaced] = (task === undefined ? SINGLE_TASK_FLAGS : FILTER_FLAGS).filter(
    (name) => flags[name] !== undefined,
  );
  if (misplaced !== undefined)
    throw usage(
      `--${misplaced} ${task === undefined ? "needs --task" : "can't be combined with --task"}`,
    );
  if (task !== undefined && !isId(task)) throw usage("--task must be the id of a task");
  if (keep !== undefined && (input ?? fact ?? variant) !== undefined)
    throw usage("--keep keeps the task as it was; change it in the test");
  if (keep !== undefined && !parsePath(keep).ok)
    throw usage("--keep must be a path such as test/refund");
  if (!/^\d{1,6}(?:\.\d{1,6})?$/.test(budget))
    throw usage("--budget must be a number of US dollars, such as 5 or 0.50");
  return {
    task,
    filter: filterOf({ ...selection, status: ["completed", "failed"] }),
    last: parseIntegerFlag("last", flags.last ?? "100", 1, 10_000),
    changes: {
      ...(input === undefined ? {} : { input }),
      ...(fact === undefined ? {} : { facts: Object.fromEntries(fact.map(parseFact)) }),
      ...(variant === undefined ? {} : { variant }),
      ...(runtimeContext === undefined ? {} : { runtimeContext: readContext(runtimeContext) }),
    },
    // `--keep` only saves the task as a test, which needs no model.
    budgetUsd: keep === undefined ? Number(budget) : 0,
    concurrency: parseIntegerFlag("concurrency", flags.concurrency ?? "4", 1, 64),
    show: parseIntegerFlag("show", flags.show ?? "3", 0, 10_000),
  };
}

function parseIntegerFlag(flag: string, text: string, min: number, max: number): number {
  const parsed = parseIntegerInRange(text, min, max);
  if (!parsed.ok) throw usage(`--${flag} ${parsed.problem}`);
  return parsed.value;
}

function parseFact(assignment: string): readonly [string, Json] {
  const [, name = "", text = ""] = /^([^=]*)=(.*)$/s.exec(assignment) ?? [];
  if (!isFactName(name)) throw usage("--fact must be NAME=VALUE, such as tier=gold or items=3");
  try {
    return [name, JSON.parse(text) as Json];
  } catch {
    return [name, text]; // Not JSON, so it is a text.
  }
}

/** Reads a `runtimeContext`. The error quotes nothing of the file, because the file has secrets. */
function readContext(file: string): Readonly<Record<string, Json>> {
  let context: Json | undefined;
  try {
    const { text, guess } = readTextFile(file, readFileSync(file));
    if (guess !== undefined) note(shown(guess));
    context = parsedJson(text);
  } catch (error) {
    throw usage(`--runtime-context can't be read: ${messageOf(error)}`);
  }
  if (typeof context !== "object" || context === null || Array.isArray(context))
    throw usage('--runtime-context must be a file with a JSON object, such as {"key":"…"}');
  return context as Readonly<Record<string, Json>>;
}
