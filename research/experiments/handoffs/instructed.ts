/**
 * Runs the chains with agents that have `instructions`, through `testConversation`. Their simulated
 * model speaks the script and hands off. Nobody sets a fact, so only the messages carry them.
 */
import { defineAgent, defineTeam, type TeamDefinition } from "@triad/agent-worker";
import { testConversation } from "@triad/agent-worker/testing";
import { TRANSFER } from "@triad/protocol";
import { mean } from "../../../bench/shared/statistics.ts";
import { countTokens } from "../../../packages/agent-worker/src/core/index.ts";
import type { Measurement, Row, Summary } from "../harness/experiment.ts";
import { readView, scoreReading } from "./reader.ts";
import { partOf, shareText } from "./rows.ts";
import { chainScript, factsAfter } from "./script.ts";

/** Of the model's request at each hop. */
type InstructedChain = { readonly recall: number[]; readonly tokens: number[] };

const nameDesk = (number: number): string => `desk-${number}`;

/** One desk for each hop, because Triad stops models that hand a task round in a circle. */
function defineDesks(count: number): TeamDefinition {
  return defineTeam({
    name: "relay",
    model: "openai:simulated",
    entry: nameDesk(0),
    agents: Array.from({ length: count }, (_, number) =>
      defineAgent({
        name: nameDesk(number),
        instructions: "Do your part, and hand the guest to the next desk.",
        handoffs: number + 1 < count ? [nameDesk(number + 1)] : [],
      }),
    ),
  });
}

export async function measureInstructedChain(
  seed: number,
  facts: number,
  hops: number,
): Promise<Measurement> {
  const script = chainScript(seed, facts, hops);
  const chain: InstructedChain = { recall: [], tokens: [] };
  const chat = testConversation(defineDesks(hops), {
    model: ({ messages }) => {
      const done = chain.recall.length;
      const shown = JSON.stringify(messages);
      const required = factsAfter([...script.opening, ...script.hops.slice(0, done)]);
      chain.recall.push(scoreReading(readView(shown), required).right);
      chain.tokens.push(countTokens(shown));
      const { text } = script.hops[done]!;
      return done + 1 === hops ? text : { text, calls: [{ name: TRANSFER + nameDesk(done + 1) }] };
    },
  });
  const opening = script.opening.map(({ text }) => text).join(" ");
  const { status, error } = await chat.say(opening, { maxTransitions: hops });
  if (status !== "completed" || chain.recall.length !== hops)
    throw new Error(`the chain is ${status} after ${chain.recall.length} of ${hops} hops`, {
      cause: error,
    });
  return { clock: "virtual", model: "simulated", where: "leader in memory", values: chain };
}

/** Adds these chains to the summary of the others, if any were run. */
export function addInstructedChains(summary: Summary, rows: readonly Row[]): Summary {
  const chains = partOf(rows, "instructed").map(({ parameters, values }) => ({
    ...(values as InstructedChain),
    facts: String(parameters["facts"]),
  }));
  if (chains.length === 0) return summary;
  const findLowest = (some: readonly InstructedChain[]): number =>
    Math.min(...some.flatMap(({ recall }) => recall));
  const lowest = findLowest(chains);
  const hops = chains[0]!.recall.length;
  const table = {
    title:
      "Agents with `instructions` and a simulated model: the facts in the model's request, and the estimated tokens of its messages as JSON",
    columns: ["facts", "chains", "lowest recall at any hop", "tokens at hop 1", `at hop ${hops}`],
    rows: [...Map.groupBy(chains, ({ facts }) => facts)].map(([facts, same]) => [
      facts,
      String(same.length),
      shareText(findLowest(same), 3),
      ...[0, hops - 1].map((hop) => mean(same.map(({ tokens }) => tokens[hop]!)).toFixed(0)),
    ]),
  };
  return {
    ...summary,
    sentence: `${summary.sentence} With agents that have \`instructions\` (${chains.length} chains in memory, simulated model), the lowest share of the facts in any of the ${hops} requests is ${shareText(lowest, 2)}.`,
    tables: [...summary.tables, table],
    checks: [
      ...summary.checks,
      {
        what: "agents with instructions: recall at every hop",
        expected: "1 everywhere",
        measured: `lowest ${lowest.toFixed(3)}`,
        holds: lowest === 1,
      },
    ],
    caveats: [
      ...summary.caveats,
      "The chains of agents with `instructions` fit into the default `contextTokens`. A longer conversation is summarised by the agent's model, and what that loses is not measured.",
    ],
  };
}
