/**
 * The simulated model of teams/chat-subagents.ts. Its answer depends only on the request, because
 * several loops run at once, and a restart may repeat a request.
 */
import type { Said } from "./provider-events.ts";

/** The requests of one loop that a test can hold back, in their order. */
export const INNER_MOMENTS = [
  "round 0",
  "round 1",
  "round 2",
  "digest model",
  "digest",
  "round 3",
] as const;

/** The result of each round. */
const RESULTS = ["receipt 1", "Sold out.", "digested"];

/** Returns undefined for a request of the outer loop. */
export function answerInnerLoop(body: string): (Said & { readonly moment: string }) | undefined {
  if (body.includes("You digest.")) {
    return { moment: "digest model", id: 0, words: ['{"n":3}'], calls: [] };
  }
  const [isInner, topic] = /You research(?: topic (\d+))?\./.exec(body) ?? [];
  if (isInner === undefined) {
    return undefined;
  }

  const round = RESULTS.filter((result) => body.includes(result)).length;
  const call = (name: string, n: number) => ({ name, input: { n } });
  // In a stream, parallel tools would race, also without Triad.
  const parallel = topic === undefined ? [call("search", 2), call("search", 2)] : [];
  const calls = [[call("search", 1)], [...parallel, call("soldOut", 2)], [call("digest", 3)]];
  return {
    moment: `round ${round}`,
    id: 1_000 * Number(topic ?? 1) + round,
    words: ["Finding ", `${round}.`],
    calls: calls[round] ?? [],
  };
}
