/**
 * Shows which agent the router would choose for a message while the user types it. The request is a
 * dry run, and changes nothing.
 */
import type { ExplainView, Requirements } from "@triad/protocol/words";
import { useEffect, useState } from "preact/hooks";
import { ask } from "../cluster.ts";
import { Failed } from "../parts/controls/states.tsx";
import { Scores } from "../parts/scores/score.tsx";

/** The router is asked when nothing was typed for this long. */
const TYPING_MS = 250;

export interface DecisionProps {
  readonly input: string;
  readonly conversation?: string | undefined;
  readonly requires?: Requirements | undefined;
}

export function Decision({ input, conversation, requires }: DecisionProps) {
  const [{ decision, error }, setState] = useState<{
    readonly decision?: ExplainView;
    readonly error?: unknown;
  }>({});
  const body = { input, conversation, requires };
  useEffect(() => {
    if (input.trim() === "") return setState({});
    const controller = new AbortController();
    const timer = setTimeout(() => {
      ask<ExplainView>("/v1/routing/explain", {
        method: "POST",
        body,
        signal: controller.signal,
      }).then(
        (found) => setState({ decision: found }),
        (reason: unknown) => {
          if (!controller.signal.aborted) setState({ error: reason });
        },
      );
    }, TYPING_MS);
    return () => {
      clearTimeout(timer);
      controller.abort();
    };
  }, [JSON.stringify(body)]);
  return (
    <section aria-labelledby="decision">
      <h2 id="decision">Chosen agent</h2>
      {error !== undefined ? (
        <Failed error={error} />
      ) : decision !== undefined ? (
        <Scores chosen={decision.agent} decision={decision} />
      ) : (
        <p class="quiet">Type something to see which agent would get it.</p>
      )}
    </section>
  );
}
