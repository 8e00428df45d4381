/**
 * Shows whether a user's decision, such as an answer, is being sent or has been stored. The element
 * is always rendered, because a screen reader announces only changes of an element that it already
 * knows.
 */
import { textOf } from "@triad/protocol/words";
import type { ComponentChildren } from "preact";
import { freshness, overview } from "../../live.ts";
import { useStore } from "../../store.ts";
import type { Sent } from "../hooks/use-sending.ts";
import { Shape } from "../values/status.tsx";

/** Why a decision is not stored yet. */
function useBlocker(): string {
  const isCurrent = useStore(freshness, (fresh) => fresh === "current");
  const hasLeader = useStore(overview, (view) => view?.cluster.leader !== null);
  return !isCurrent
    ? "no coordinator answers"
    : hasLeader
      ? "the cluster has not confirmed it"
      : "the cluster has no leader";
}

export interface ProgressProps {
  readonly sent: Sent;
  /** The label before the stored decision, such as "Answered". */
  readonly done: string;
  /** Set if the question has ended without this user: how. It replaces all other texts. */
  readonly end?: string | undefined;
}

function describeProgress({ sent, done, end }: ProgressProps, blocker: string): ComponentChildren {
  if (end !== undefined)
    return (
      <>
        <Shape tone="off" /> <span dir="auto">{end}</span>
      </>
    );
  switch (sent.state) {
    case "missed":
      return (
        <>
          <Shape tone="warn" /> The page has just moved, so this click did not count. Click again if
          you mean it.
        </>
      );
    case "sending":
      return sent.isSlow ? (
        <>
          <Shape tone="warn" /> Not stored yet: {blocker}. The page keeps trying.
        </>
      ) : (
        <>
          <span class="spinner" aria-hidden="true" /> Sending “{textOf(sent.said)}” …
        </>
      );
    case "stored":
      return (
        <>
          <Shape tone="ok" /> {done}: <span dir="auto">{textOf(sent.said)}</span>
        </>
      );
    default:
      return null;
  }
}

export function Progress(props: ProgressProps) {
  const blocker = useBlocker();
  return (
    <p class="progress" role="status">
      {describeProgress(props, blocker)}
    </p>
  );
}
