/** Renders the visible lines of a run's tree, and handles the mouse and the keyboard for them. */
import type { TreeLine } from "@triad/protocol/internal";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { duration } from "../format.ts";
import { windowOf } from "../virtual-rows.ts";
import type { TimeAxis } from "./time-axis.ts";
import { Line, toPercent } from "./tree-line.tsx";

/** Pixels. The head has the same height. */
const LINE_HEIGHT = 28;
const PAGE_LINES = 15;
/** A narrower wait has no room for a word, and more of them would hide the bars. */
const LABELLED_WAITS_MAX = 3;
const DRAWN_WAITS_MAX = 40;

interface TreeBoxProps {
  readonly lines: readonly TreeLine[];
  readonly axis: TimeAxis;
  readonly nowMs: number;
  /** The keys of lines. */
  readonly selected: string | undefined;
  readonly cursor: string | undefined;
  readonly onMove: (line: TreeLine) => void;
  readonly onOpen: (line: TreeLine) => void;
  readonly onToggle: (line: TreeLine) => void;
}

function Head({ axis: { ticks, waits } }: Pick<TreeBoxProps, "axis">) {
  return (
    <div class="tree-head" aria-hidden="true">
      <span class="tree-label">Agents and calls</span>
      <span class="tree-track">
        {ticks.map(({ left, label }) => (
          <span key={left} class="tree-tick" style={{ left: toPercent(left) }}>
            {label}
          </span>
        ))}
        {waits.length > DRAWN_WAITS_MAX
          ? null
          : waits.map(({ left, width, ms }) => (
              <span
                key={left}
                class="tree-wait"
                title={`A wait of ${duration(ms)}, drawn shorter`}
                style={{ left: toPercent(left), width: toPercent(width) }}
              >
                {waits.length > LABELLED_WAITS_MAX ? "" : "wait"}
              </span>
            ))}
      </span>
      <span class="tree-took">Time</span>
      <span class="tree-tokens">Tokens</span>
      <span class="tree-cost">Cost</span>
    </div>
  );
}

function Grid({ axis: { ticks, waits } }: Pick<TreeBoxProps, "axis">) {
  return (
    <div class="tree-grid" aria-hidden="true">
      <span class="tree-track">
        {ticks.map(({ left }) => (
          <span key={left} class="tree-tick" style={{ left: toPercent(left) }} />
        ))}
        {waits.length > DRAWN_WAITS_MAX
          ? null
          : waits.map(({ left, width }) => (
              <span
                key={left}
                class="tree-wait"
                style={{ left: toPercent(left), width: toPercent(width) }}
              />
            ))}
      </span>
    </div>
  );
}

/** The keys of a tree, as the ARIA practices have them. @param at the line with the cursor */
function findAction(
  key: string,
  at: number,
  { lines, onMove, onOpen, onToggle }: TreeBoxProps,
): (() => void) | undefined {
  const line = lines[at];
  if (line === undefined) return undefined;
  const moveTo = (i: number) => (): void =>
    onMove(lines[Math.max(0, Math.min(lines.length - 1, i))] ?? line);
  const parentAt = lines.findLastIndex(({ row }, i) => i < at && row.depth < line.row.depth);
  const actions: Readonly<Record<string, () => void>> = {
    ArrowDown: moveTo(at + 1),
    ArrowUp: moveTo(at - 1),
    PageDown: moveTo(at + PAGE_LINES),
    PageUp: moveTo(at - PAGE_LINES),
    Home: moveTo(0),
    End: moveTo(lines.length - 1),
    ArrowRight: line.isOpen === false ? () => onToggle(line) : moveTo(line.isOpen ? at + 1 : at),
    ArrowLeft: line.isOpen ? () => onToggle(line) : moveTo(parentAt < 0 ? at : parentAt),
    Enter: () => onOpen(line),
    " ": () => onOpen(line),
  };
  return actions[key];
}

export function TreeBox(props: TreeBoxProps) {
  const { lines, axis, nowMs, selected, cursor, onOpen, onToggle } = props;
  const box = useRef<HTMLDivElement>(null);
  const [scrolled, setScrolled] = useState(0);
  const cursorIndex = lines.findIndex(({ key }) => key === cursor);
  const activeIndex = Math.max(0, cursorIndex);
  useLayoutEffect(() => {
    const element = box.current;
    if (element === null || cursorIndex < 0) return;
    const top = activeIndex * LINE_HEIGHT - element.scrollTop;
    if (top < 0 || top > element.clientHeight - 3 * LINE_HEIGHT)
      element.scrollTop += top - element.clientHeight / 3;
    setScrolled(element.scrollTop);
  }, [cursor, cursorIndex < 0]);
  // When the panel of the selected line closes, the focus returns to the tree.
  useLayoutEffect(
    () => (selected === undefined ? undefined : () => box.current?.focus({ preventScroll: true })),
    [selected === undefined],
  );

  const onKeyDown = (event: KeyboardEvent): void => {
    const action =
      event.altKey || event.ctrlKey || event.metaKey
        ? undefined
        : findAction(event.key, activeIndex, props);
    if (action === undefined) return;
    event.preventDefault();
    action();
  };
  const onClick = (event: MouseEvent): void => {
    const target = event.target as Element;
    // The browser follows a link itself, also into a new tab.
    if (target.closest("a") !== null) return;
    const clicked = target.closest<HTMLElement>(".tree-line")?.dataset["key"];
    const line = lines.find(({ key }) => key === clicked);
    if (line !== undefined) (target.matches(".tree-toggle") ? onToggle : onOpen)(line);
  };
  const { first, end, roomAbove, roomBelow } = windowOf(
    lines.length,
    LINE_HEIGHT,
    scrolled,
    Math.max(innerHeight, screen.height),
  );
  return (
    <div
      ref={box}
      class="tree-box"
      role="tree"
      aria-label="The run"
      aria-activedescendant={
        activeIndex >= first && activeIndex < end ? `tree-line-${activeIndex}` : undefined
      }
      tabIndex={0}
      style={{ "--line-height": `${LINE_HEIGHT}px` }}
      onScroll={({ currentTarget }) => setScrolled(currentTarget.scrollTop)}
      onKeyDown={onKeyDown}
      onClick={onClick}
    >
      <Head axis={axis} />
      <div class="tree-lines" style={{ padding: `${roomAbove}px 0 ${roomBelow}px` }}>
        <Grid axis={axis} />
        {lines.slice(first, end).map((line, i) => (
          <Line
            key={line.key}
            id={`tree-line-${first + i}`}
            line={line}
            axis={axis}
            nowMs={nowMs}
            isSelected={line.key === selected}
            hasCursor={first + i === activeIndex}
          />
        ))}
      </div>
    </div>
  );
}
