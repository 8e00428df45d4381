/** One line of a run's tree: what ran, its bar on the time axis, and its figures. */
import { summarizeJson, type TreeLine } from "@triad/protocol/internal";
import type { TreeRow } from "@triad/protocol/words";
import { costWords, duration, usd, whole } from "../format.ts";
import { createLinkHref } from "./selection.ts";
import type { TimeAxis } from "./time-axis.ts";

const ICONS: Readonly<Record<TreeRow["kind"], string>> = {
  task: "M2.5 3h11v8H7l-3 2.5V11H2.5Z",
  agent: "M3 5.5h10V13H3ZM8 5.5v-3M6 8.5v1.5M10 8.5v1.5",
  model: "M8 2l1.6 4.4L14 8l-4.4 1.6L8 14 6.4 9.6 2 8l4.4-1.6Z",
  tool: "M5.5 4.5 2 8l3.5 3.5M10.5 4.5 14 8l-3.5 3.5",
  question: "M8 2.5a2.5 2.5 0 1 0 0 5 2.5 2.5 0 0 0 0-5ZM3 13.5c1-5 9-5 10 0",
  wait: "M8 2.5a5.5 5.5 0 1 0 0 11 5.5 5.5 0 0 0 0-11ZM8 5v3l2 1.5",
  undo: "M6 3 3 6l3 3M3 6h6.5a3.5 3.5 0 0 1 0 7H6",
  attempt: "M4 4l8 8M12 4l-8 8",
  crash: "M9 2 3.5 9H8l-1 5 5.5-7H8Z",
};
const LINK_ICON = "M4 12l8-8M6 4h6v6";

export const toPercent = (share: number): string => `${(100 * share).toFixed(3)}%`;

/** Rounded to whole cents, a sum could look smaller than its parts. */
function formatCost(costUsd: number): string {
  if (costUsd === 0) return "no price";
  return costUsd >= 0.01 && costUsd < 1 ? `$${costUsd.toFixed(3)}` : usd(costUsd);
}

interface LineProps {
  readonly id: string;
  readonly line: TreeLine;
  readonly axis: TimeAxis;
  readonly nowMs: number;
  readonly isSelected: boolean;
  readonly hasCursor: boolean;
}

function Label({ line: { row, isOpen, isFold, marks } }: Pick<LineProps, "line">) {
  const { kind, name, note, depth, link } = row;
  const text = summarizeJson(row.text);
  // A top-level task is labelled with its message instead of its name. A report keeps its name,
  // because no user has written its message.
  const isMessage = kind === "task" && depth === 0 && name !== "report" && text !== "";
  const title = isMessage ? text : name;
  return (
    <span class="tree-label" title={[name, note, text].filter(Boolean).join("\n")}>
      <span class="tree-indent" style={{ "--depth": depth }} />
      <span class={isOpen === undefined ? "tree-leaf" : "tree-toggle"} />
      {isFold ? null : (
        <svg class="tree-icon" viewBox="0 0 16 16" role="img" aria-label={link ? "link" : kind}>
          <path d={link ? LINK_ICON : ICONS[kind]} />
        </svg>
      )}
      <bdi class="tree-name">
        {link === undefined ? (
          title
        ) : (
          <a href={createLinkHref(link)} tabIndex={-1}>
            {name}
          </a>
        )}
      </bdi>{" "}
      {marks.map(({ tone, words }) => (
        <span key={words} class={`badge tone-${tone}`}>
          {words}
        </span>
      ))}{" "}
      <span class="tree-text">
        {note === undefined ? null : <bdi class="tree-note">{note}</bdi>}{" "}
        {isMessage ? null : <bdi>{text}</bdi>}
      </span>
    </span>
  );
}

export function Line({ id, line, axis, nowMs, isSelected, hasCursor }: LineProps) {
  const { kind, state, depth, startMs, endMs = Math.max(nowMs, startMs), usage } = line.row;
  const left = axis.locate(startMs);
  return (
    // biome-ignore lint/a11y/useFocusableInteractive: the tree keeps the focus, because lines out of sight are not drawn
    <div
      id={id}
      role="treeitem"
      class={hasCursor ? "tree-line has-cursor" : "tree-line"}
      data-key={line.key}
      data-kind={line.isFold ? "fold" : line.row.link ? "link" : kind}
      data-state={line.row.isRetried ? "retried" : state}
      aria-level={depth + 1}
      aria-expanded={line.isOpen}
      aria-selected={isSelected}
    >
      <Label line={line} />
      <span class="tree-track">
        <span
          class="tree-bar"
          style={{ left: toPercent(left), width: toPercent(axis.locate(endMs) - left) }}
        />
      </span>
      <span class="tree-took">{endMs === startMs ? "" : duration(endMs - startMs)}</span>
      <span
        class="tree-tokens"
        title={usage && `${whole(usage.tokensIn)} tokens in, ${whole(usage.tokensOut)} out`}
      >
        {usage && whole(usage.tokensIn + usage.tokensOut)}
      </span>
      <span class="tree-cost" title={usage && costWords(usage)}>
        {usage?.lacksPrices && "≥"}
        {usage && formatCost(usage.costUsd)}
      </span>
    </div>
  );
}
