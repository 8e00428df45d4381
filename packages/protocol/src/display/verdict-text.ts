/** Describes how an ensemble has chosen its answer, for the dashboard and the CLI. */
import type { Verdict } from "../api/api-types.ts";

export function verdictWords({
  aggregate,
  votes,
  of,
  majority,
  chosen,
  why,
  contradictions = [],
}: Verdict): readonly string[] {
  const words: string[] = [];
  if (votes !== undefined && of !== undefined) {
    const weighed = aggregate === "weighted" ? " by weight" : "";
    words.push(
      `${votes} of ${of} members gave the answer: ${majority === true ? "a majority" : "no majority"}${weighed}`,
    );
  }
  if (chosen !== undefined) words.push(`The judge chose the answer of ${chosen}: ${why ?? ""}`);
  if (contradictions.length > 0)
    words.push(
      `Members set different values of ${contradictions.join(", ")}; the value that most members set is kept`,
    );
  return words;
}
