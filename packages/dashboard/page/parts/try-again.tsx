/** The links from a step to its new tries, as far as the reader may make them. */
import type { AgentView } from "@triad/protocol/words";
import { useIsOperator, useMay, useSeesAll } from "../reader.ts";
import { hrefs } from "../route.ts";
import type { ShownStep } from "../step-times.ts";
import { useAnswer } from "./use-answer.ts";

export function TryAgain({ step: { task, n, agent: name } }: { readonly step: ShownStep }) {
  const [maySubmit, isOperator, seesAll] = [useMay("submit"), useIsOperator(), useSeesAll()];
  const path =
    maySubmit && seesAll && name !== null ? `/v1/agents/${encodeURIComponent(name)}` : undefined;
  // If the agent has left the team, the reader can still choose another one.
  const { value: agent, error } = useAnswer<AgentView>(path);
  if (!maySubmit) return null;
  if (path !== undefined && (agent ?? error) === undefined) return <p class="step-again">&nbsp;</p>;
  if (agent?.internal && !isOperator)
    return (
      <p class="step-again quiet">
        To try this internal agent again, you need the right “operate”.
      </p>
    );
  return (
    <p class="step-again">
      <a href={agent?.internal ? hrefs.compare(task, n) : hrefs.try("", task, n)}>
        Try this step again
      </a>
      {isOperator && agent?.instructed && !agent.internal ? (
        <>
          {" · "}
          <a href={hrefs.compare(task, n)}>Try other instructions</a>
        </>
      ) : null}
    </p>
  );
}
