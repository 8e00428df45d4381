/**
 * Lets an operator free the idempotency key of a failed call, so that a retry gets a new key. The
 * operator sees a warning first.
 */
import type { HeldKeyView } from "@triad/protocol/words";
import { useMay } from "../../reader.ts";
import { Progress } from "../controls/progress.tsx";
import { Failed } from "../controls/states.tsx";
import { useAnswer } from "../hooks/use-answer.ts";
import { useSending } from "../hooks/use-sending.ts";

/** @param place the call's step, member and number, with which the id of its key begins */
export function HeldKey({
  task,
  place,
}: {
  readonly task: string;
  readonly place: readonly number[];
}) {
  const path = `/v1/tasks/${encodeURIComponent(task)}/held-keys`;
  const { value, error, again } = useAnswer<{ readonly keys: readonly HeldKeyView[] }>(path);
  const { sent, send } = useSending();
  const mayFree = useMay("answer");
  const held = value?.keys.find(
    (key) => key.task === task && key.id.startsWith(`${place.join(".")}.`),
  );
  if (error !== undefined) return <Failed error={error} onRetry={again} />;
  if (held === undefined) return null;
  return (
    <details>
      <summary>A repeat of this call gets the same idempotency key</summary>
      <p>{held.warning}</p>
      {mayFree && sent.state !== "stored" ? (
        <button
          type="button"
          disabled={sent.state === "sending"}
          onClick={() =>
            send("a repeat gets a new key", `${path}/${held.id}`, { method: "DELETE" })
          }
        >
          Free the key
        </button>
      ) : null}
      <Progress sent={sent} done="Freed" />
      {sent.state === "refused" ? <Failed error={sent.error} /> : null}
    </details>
  );
}
