/**
 * `triad explain`: a dry run of a routing decision. It shows each part of every candidate's score.
 */

import type { CandidateScore } from "@triad/protocol";
import { describeDecision } from "@triad/protocol/words";
import { type ClusterFlags, connectCluster } from "../../connection/connect.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, json, table } from "../../terminal/output.ts";
import { requirementsOf } from "./requirements.ts";

/** Names of the score's parts, as the dashboard shows them. */
const TITLES: ReadonlyMap<string, string> = new Map([
  ["affinity", "text match"],
  ["incumbent", "previous agent"],
]);

export async function runExplain(
  text: string,
  flags: ClusterFlags & {
    readonly require?: readonly string[];
    readonly conversation?: string;
    readonly json?: boolean;
  },
): Promise<number> {
  const requirements = requirementsOf(flags.require);
  const within = flags.conversation === undefined ? {} : { conversation: flags.conversation };
  const view = await (await connectCluster(flags)).explain({
    input: text,
    ...requirements,
    ...within,
  });
  if (flags.json === true) {
    json(view);
    return EXIT.done;
  }
  const verdict = `${view.agent} would get this task: ${describeDecision(view)}.`;
  if (view.reason === "named") {
    data(`${verdict}\nThe router compares no agents.`);
    return EXIT.done;
  }
  if (view.candidates.length === 0) {
    data("no agent is a candidate");
    return EXIT.done;
  }
  data(formatScores(view.candidates));
  if (view.jobCandidates !== undefined) {
    data(
      "\nThe text chooses the job. Among its agents, the capability matrix and the load decide:",
    );
    data(formatScores(view.jobCandidates));
  }
  data(`\n${verdict}\nA higher score is better. Only the differences count.`);
  return EXIT.done;
}

function formatScores(scores: readonly CandidateScore[]): string {
  // Takes the parts from the answer, not from a fixed list: a newer cluster may use parts that this
  // version does not know.
  const candidates = scores.map((c) => ({
    ...c,
    parts: new Map(Object.entries(c.parts)),
  }));
  const parts = [...new Set(candidates.flatMap((c) => [...c.parts.keys()]))];
  const rows = candidates.map((c) => [
    c.agent,
    c.score.toFixed(3),
    ...parts.map((part) => (c.parts.get(part) ?? 0).toFixed(3)),
  ]);
  const titles = parts.map((part) => (TITLES.get(part) ?? part).toUpperCase());
  return table(["AGENT", "SCORE", ...titles], rows, { texts: ["AGENT"] });
}
