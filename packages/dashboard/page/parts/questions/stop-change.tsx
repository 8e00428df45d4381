/** What an edit of the code has changed for a stopped task, as a diff. */
import { diffStop, NO_RECORDED_DIFFERENCE } from "@triad/protocol/internal";
import type { WaitingView } from "@triad/protocol/words";
import { diffArrays } from "diff";
import { useMemo } from "preact/hooks";
import { ScrollBox } from "../controls/scroll-box.tsx";

const SIGNS = { same: "", removed: "−", added: "+" } as const;

export function StopChange({ change }: { readonly change: NonNullable<WaitingView["change"]> }) {
  const lines = useMemo(() => diffStop(change, diffArrays), [change]);
  if (lines.length === 0) return <p class="quiet">{NO_RECORDED_DIFFERENCE}</p>;
  return (
    <ScrollBox label="What has changed" class="diff">
      <p class="diff-legend">
        <span class="tone-bad">− recorded</span> <span class="tone-ok">+ now</span>
      </p>
      {lines.map(({ kind, field, parts }, i) => {
        const Changed = kind === "removed" ? "del" : "ins";
        return (
          <p key={i} class={`diff-line is-${kind}`}>
            <span>{SIGNS[kind]}</span>
            <span>
              {field && <bdi class="quiet">{field}: </bdi>}
              <bdi>
                {parts.map(({ text, isChanged }, k) =>
                  isChanged ? <Changed key={k}>{text}</Changed> : text,
                )}
              </bdi>
            </span>
          </p>
        );
      })}
    </ScrollBox>
  );
}
