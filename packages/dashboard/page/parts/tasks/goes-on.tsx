/** Shows why a task waits. Renders nothing if the rest of its row or page says that already. */
import { describeWait, findMainWait, type GoesOnView } from "@triad/protocol/words";
import { dateTime } from "../../format.ts";
import { AwaitedSignals } from "./awaited-signals.tsx";

export const SUBAGENT_ASKS = "A subagent is waiting for a person";

export function GoesOn({ of: view }: { readonly of: GoesOnView }) {
  const wait = findMainWait(view);
  if (wait === undefined || wait.kind === "queue" || wait.kind === "agent") return null;
  if (wait.kind === "person") return <span class="quiet goes-on">{SUBAGENT_ASKS}</span>;
  const { outage, signal, until } = wait;
  if (signal !== undefined) return <AwaitedSignals waits={view.awaitedSignals ?? [signal]} />;
  const at = outage?.since ?? until;
  return (
    <span class="quiet goes-on" title={outage?.reason}>
      {describeWait(wait, () => "")}
      {outage && " since "}
      {at && <time dateTime={at}>{dateTime(at)}</time>}
    </span>
  );
}
