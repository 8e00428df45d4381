/**
 * The team of `experiment handoffs`. Its desks speak the script's words and record outside the
 * cluster what they were given. They use no model, because the experiment measures what a committed
 * hand-off carries. TRIAD_HANDOFFS_LEDGER names the ledger's folder. TRIAD_HANDOFFS_STANDSTILL
 * turns the negotiation off with a step size that changes nothing.
 */

import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { threadId } from "node:worker_threads";
import {
  defineAgent,
  defineTeam,
  type StepAgentOptions,
  type StepResult,
  type TeamDefinition,
  type Turn,
} from "@triad/agent-worker";
import { BUDGETS } from "./chains.ts";
import { type RelayLine, type RelayOrder, relaySteps, STRAY } from "./relay.ts";
import { chainScript, DESKS, questionOf } from "./script.ts";
import { split } from "./views.ts";

const TEMPLATE = `You are the {{agent:text}} desk.
Known facts: {{facts:json}}
Said before:
{{transcript:text}}
Asked: {{input:text:required}}`;

/** More than 1,024 facts of this script need. */
const AMPLE = { factTokens: 32_768, textTokens: 128 };
const RECALLED = 3;
const STANDSTILL = 1e-300;

async function pass(turn: Turn): Promise<StepResult> {
  const { seed, facts: count, hops, checkpoints } = JSON.parse(turn.input) as RelayOrder;
  const steps = relaySteps(hops);
  const now = steps[turn.step - 1];
  const next = steps[turn.step];
  if (now === undefined) throw new Error(`the chain has no step ${turn.step}`);
  const script = chainScript(seed, count, hops);
  const isCheckpoint = checkpoints.includes(now.hop);
  const recalled =
    now.hop === hops
      ? await Promise.all(script.details.map((detail) => turn.recall(questionOf(detail), RECALLED)))
      : undefined;
  write({
    conversation: turn.conversation,
    step: turn.step,
    attempt: turn.attempt,
    agent: turn.agent,
    hop: now.hop,
    prompt: turn.prompt({}, AMPLE),
    prompts: isCheckpoint
      ? Object.fromEntries(
          BUDGETS.map((budget) => [String(budget), turn.prompt({}, split(budget))]),
        )
      : {},
    ...(isCheckpoint ? { facts: turn.facts } : {}),
    ...(recalled === undefined
      ? {}
      : { recalled: recalled.map((found) => found.map(({ event }) => event.text)) }),
  });
  const said =
    now.hop === 0
      ? { output: "This is not for me; I hand it on.", facts: {} }
      : hopOf(script.hops[now.hop - 1]!);
  return next === undefined ? turn.finish(said) : turn.handoff({ to: next.agent, ...said });
}

function hopOf({
  text,
  facts,
}: {
  readonly text: string;
  readonly facts: Readonly<Record<string, string | null>>;
}) {
  return { output: text, facts };
}

function write(line: RelayLine): void {
  const folder = process.env["TRIAD_HANDOFFS_LEDGER"];
  if (folder === undefined) throw new Error("TRIAD_HANDOFFS_LEDGER is not set");
  // One file per thread, so that appended lines never mix.
  appendFileSync(join(folder, `${process.pid}-${threadId}.jsonl`), `${JSON.stringify(line)}\n`);
}

const agent = (name: string): StepAgentOptions =>
  defineAgent({
    name,
    prompt: { template: TEMPLATE, version: 1 },
    capabilities: { [name]: 0.9 },
    concurrency: 64,
    step: pass,
  });

const agents: readonly string[] = [...DESKS, STRAY];
const team: TeamDefinition = defineTeam({
  name: "relay",
  skills: agents,
  agents: agents.map(agent),
  ...(process.env["TRIAD_HANDOFFS_STANDSTILL"] === "1"
    ? { negotiation: { alpha: STANDSTILL } }
    : {}),
});
export default team;
