/** The benchmarks behind the page Performance, and their stored results. */
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { AgentsResults } from "../agents/run.ts";
import type { PathResults } from "../path/run.ts";
import type { CurvePoint } from "../scale/curves.ts";
import type { LeaderPoint } from "../scale/leaders.ts";
import type { MessageCosts } from "../scale/messages.ts";
import type { ScaleOptions } from "../scale/options.ts";
import type { Runs } from "../scale/report.ts";
import type { Machine } from "../shared/machine.ts";

export const DOCS: string = resolve(import.meta.dirname, "../../docs");

export type AgentsRun = "answers" | "rounds" | "chat" | "waits" | "releases" | "effects" | "actors";

interface Results extends Record<AgentsRun, AgentsResults> {
  readonly path: PathResults;
  readonly scale: { readonly options: ScaleOptions; readonly curves: Runs<CurvePoint> };
  readonly overload: Readonly<Record<"overload" | "ceiling", Runs<LeaderPoint>>>;
  readonly cells: { readonly cells: readonly LeaderPoint[] };
  readonly messages: { readonly costs: readonly MessageCosts[] };
  readonly start: {
    readonly series: readonly {
      readonly project: string;
      readonly starts: readonly Readonly<Record<string, number>>[];
    }[];
  };
}

export type RunName = keyof Results;

/** What follows `scripts/triad bench`. NEW and OLD stand for the projects with the two releases. */
export const RUNS: Readonly<Record<RunName, string>> = {
  answers:
    "agents answers --warm 2 --package NEW --systems ai-sdk,langgraph,dbos,start,start-object,start-chat",
  releases: "agents answers --warm 4 --systems start --package NEW --previous OLD",
  scale: "scale curves --package NEW",
  overload: "scale overload --package NEW",
  cells: "scale cells --package NEW",
  messages: "scale messages --package OLD --package NEW",
  rounds:
    "agents parallel --tasks 16 --rounds 20 --warm 4 --package NEW --systems ai-sdk,restate,start,start-whole",
  chat: "agents chat --chats 16 --package NEW --systems ai-sdk,langgraph,start,start-object",
  waits: "agents waits --package NEW --previous OLD --systems ai-sdk,langgraph,start",
  effects: "effects --package NEW --previous OLD",
  actors: "actors --package NEW",
  path: "path",
  start: "first-answer 7 OLD NEW",
};

export const RUN_NAMES: readonly RunName[] = Object.keys(RUNS) as RunName[];

export function toRunName(text: string): RunName {
  const name = RUN_NAMES.find((one) => one === text);
  if (name === undefined) {
    throw new Error(`unknown run "${text}"; choose from ${RUN_NAMES.join(", ")}`);
  }
  return name;
}

/** What each stored result says about itself. */
export interface Origin {
  readonly command: string;
  readonly versions: { readonly NEW: string; readonly OLD: string };
  readonly machine: Machine;
}

export const getResultFile = (name: RunName): string => join(DOCS, `results/bench-${name}.json`);

export const readResult = <Name extends RunName>(name: Name): Results[Name] & Origin =>
  JSON.parse(readFileSync(getResultFile(name), "utf8"));
