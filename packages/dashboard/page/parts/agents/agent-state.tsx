/** Shows whether an agent is available, and whether it has only ever failed. */
import type { AgentView } from "@triad/protocol/words";
import { Badge } from "../values/status.tsx";

export function AgentState({ agent }: { readonly agent: AgentView }) {
  if (agent.status === "down") return <Badge tone="bad">down</Badge>;
  const hasOnlyFailed = agent.triple.context.steps === 0 && (agent.failures ?? 0) > 0;
  return hasOnlyFailed ? <Badge tone="bad">always fails</Badge> : <Badge tone="ok">up</Badge>;
}
