/**
 * Draws a conversation: a lane per agent, time to the right, steps as bars, and hand-offs as arrows
 * with their facts. The picture is one tab stop, and the arrow keys move between steps. The view
 * also shows the steps as a table.
 */

import type { TimelineView } from "@triad/protocol/words";
import { stepNumbers } from "@triad/protocol/words";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { clockTime, duration, plural } from "../format.ts";
import {
  type Arrow,
  type Bar,
  type Layout,
  layOut,
  type Mark,
  spacedTicks,
} from "../lanes-layout.ts";
import { hrefs } from "../route.ts";
import { AgentLink } from "./agent-link.tsx";
import { BranchShape } from "./branches.tsx";
import { toneOf } from "./status.tsx";

const LANE = 58;
const TOP = 10;
const BAR = 26;
/** Height of the time axis below the lanes. */
const AXIS = 22;
const TICK_APART = 84;
/** A narrower bar has no room for its duration. */
const TIMED_WIDTH = 44;
const ZOOMS = [0.05, 0.1, 0.25, 0.5, 0.75, 1, 1.5, 2] as const;
const DIGIT_WIDTH = 7;
/** With more facts, an arrow's label shows only their number. */
const FACTS_NAMED = 6;

const laneY = (lane: number): number => TOP + lane * LANE + LANE / 2;

/** Time from the first start to the commit; undefined if the step is not committed. */
function tookMs({ starts, committed }: Bar): number | undefined {
  return committed === undefined
    ? undefined
    : Date.parse(committed.finishedAt) - Date.parse(starts[0]?.at ?? committed.startedAt);
}

const STATES = {
  running: "running",
  waiting: "waits for a person",
  sleeping: "waits for a time or a signal",
  failed: "failed",
  other: "not chosen",
} as const;

function stepWords(bar: Bar): string {
  const attempts = bar.starts.length > 1 ? `, ${plural(bar.starts.length, "start")}` : "";
  const ms = tookMs(bar);
  const took = ms === undefined ? "" : `, took ${duration(ms)}`;
  const state = bar.state === "committed" ? (bar.committed?.outcome ?? "") : STATES[bar.state];
  const steps =
    bar.committed?.joined === undefined
      ? `Step ${bar.step}`
      : `Steps ${stepNumbers(bar.committed)}`;
  return `${steps}, ${bar.agent}, ${state}${took}${attempts}`;
}

/**
 * The duration below a bar. It is outside the link, because the link's label already includes it.
 */
function Took({ bar, zoom }: { readonly bar: Bar; readonly zoom: number }) {
  const ms = tookMs(bar);
  if (ms === undefined || bar.width * zoom < TIMED_WIDTH) return null;
  return (
    <text
      class="bar-took"
      x={(bar.x + bar.width / 2) * zoom}
      y={laneY(bar.lane) + BAR / 2 + 12}
      text-anchor="middle"
    >
      {duration(ms)}
    </text>
  );
}

interface BarProps {
  readonly bar: Bar;
  readonly zoom: number;
  readonly href: string;
  readonly isChosen: boolean;
  readonly isStop: boolean;
  readonly onMove: (by: number) => void;
}

function BarShape({ bar, zoom, href, isChosen, isStop, onMove }: BarProps) {
  const y = laneY(bar.lane) - BAR / 2;
  const last = bar.starts.length - 1;
  const move = (event: KeyboardEvent): void => {
    const by = event.key === "ArrowRight" ? 1 : event.key === "ArrowLeft" ? -1 : 0;
    if (by === 0) return;
    event.preventDefault();
    onMove(by);
  };
  const x = bar.x * zoom;
  const width = Math.max(3, bar.width * zoom);
  /** The width of the last start, which carries the step's number. */
  const body = (bar.starts.at(-1)?.width ?? bar.width) * zoom;
  const numbers = stepNumbers(bar.committed ?? { n: bar.step });
  const classes = `bar is-${bar.state} ${isChosen ? "is-chosen" : ""}`;
  return (
    <a
      class={classes}
      href={href}
      // SVG elements only know the lower-case attribute name.
      {...{ tabindex: isStop ? 0 : -1 }}
      data-key={bar.key}
      aria-label={stepWords(bar)}
      aria-current={isChosen ? "true" : undefined}
      onKeyDown={move}
    >
      <title>{stepWords(bar)}</title>
      <rect class="bar-hit" x={x - 2} y={y - 6} width={width + 4} height={BAR + 12} />
      {bar.starts.map((start, i) => (
        <rect
          key={start.fence}
          class={
            i === last
              ? "bar-body"
              : start.hasAsked
                ? "bar-asked"
                : start.wasAway
                  ? "bar-away"
                  : "bar-lost"
          }
          x={start.x * zoom}
          y={y}
          width={Math.max(3, start.width * zoom - (i === last ? 0 : 2))}
          height={BAR}
          rx={Math.min(5, width / 3)}
        />
      ))}
      {body > 20 ? (
        <text class="bar-n" x={x + width - body / 2} y={y + BAR / 2 + 4} text-anchor="middle">
          {body > numbers.length * DIGIT_WIDTH ? numbers : bar.step}
        </text>
      ) : null}
      {isChosen ? (
        <rect class="bar-ring" x={x - 3} y={y - 3} width={width + 6} height={BAR + 6} rx={7} />
      ) : null}
    </a>
  );
}

function factWords(facts: readonly string[]): string {
  if (facts.length === 0) return "no fact changed";
  const named = facts.slice(0, FACTS_NAMED).join(", ");
  return `${plural(facts.length, "fact")} changed: ${named}${facts.length > FACTS_NAMED ? ", …" : ""}`;
}

function ArrowShape({ arrow, zoom }: { readonly arrow: Arrow; readonly zoom: number }) {
  const x1 = arrow.fromX * zoom;
  const x2 = arrow.toX * zoom;
  const y1 = laneY(arrow.fromLane);
  const y2 = laneY(arrow.toLane);
  const bend = Math.max(10, (x2 - x1) / 2);
  const path =
    y1 === y2
      ? `M${x1} ${y1}H${x2 - 5}`
      : `M${x1} ${y1}C${x1 + bend} ${y1} ${x2 - bend} ${y2} ${x2 - 5} ${y2}`;
  const label = arrow.kind === "handoff" && arrow.facts.length > 0 ? `+${arrow.facts.length}` : "";
  return (
    <g class={`arrow is-${arrow.kind}`}>
      <title>
        {arrow.kind === "handoff"
          ? `Hand-off after step ${arrow.step}: ${factWords(arrow.facts)}`
          : arrow.kind === "asked"
            ? "Asked"
            : "Answered"}
      </title>
      <path d={path} class="arrow-line" />
      <path d={`M${x2 - 6} ${y2 - 4}L${x2} ${y2}L${x2 - 6} ${y2 + 4}Z`} class="arrow-head" />
      {label === "" || zoom < 0.75 ? null : (
        <g>
          <rect
            class="arrow-label-back"
            x={(x1 + x2) / 2 - 11}
            y={(y1 + y2) / 2 - 8}
            width={22}
            height={16}
            rx={8}
          />
          <text class="arrow-label" x={(x1 + x2) / 2} y={(y1 + y2) / 2 + 4} text-anchor="middle">
            {label}
          </text>
        </g>
      )}
    </g>
  );
}

function MarkShape({ mark, zoom }: { readonly mark: Mark; readonly zoom: number }) {
  const x = mark.x * zoom;
  const y = laneY(0);
  if (mark.kind === "opened") {
    return (
      <g class="mark is-opened">
        <title>{`Asked: ${mark.task.input}`}</title>
        <circle cx={x} cy={y} r={7} />
      </g>
    );
  }
  const status = mark.task.refusal === undefined ? mark.task.status : "refused";
  const tone = toneOf(status);
  return (
    <g class={`mark tone-${tone}`}>
      <title>{`Ended: ${status}`}</title>
      {tone === "ok" ? (
        <circle cx={x} cy={y} r={8} />
      ) : (
        <rect x={x - 7} y={y - 7} width={14} height={14} />
      )}
      <path
        d={tone === "ok" ? `M${x - 3.5} ${y}l2.5 3 4.5-5.5` : `M${x - 3.5} ${y - 3.5}l7 7m0-7l-7 7`}
        class="mark-sign"
      />
    </g>
  );
}

interface PictureProps {
  readonly layout: Layout;
  readonly zoom: number;
  readonly conversation: string;
  readonly chosenKey: string | undefined;
}

function Picture({ layout, zoom, conversation, chosenKey }: PictureProps) {
  const picture = useRef<SVGSVGElement>(null);
  const [stop, setStop] = useState<string | undefined>(undefined);
  const stopKey = stop ?? chosenKey ?? layout.bars[0]?.key;
  const move = (from: Bar, by: number): void => {
    const next = layout.bars[layout.bars.indexOf(from) + by];
    if (next === undefined) return;
    setStop(next.key);
    const shape = picture.current?.querySelector<SVGAElement>(
      `[data-key="${CSS.escape(next.key)}"]`,
    );
    shape?.focus();
    shape?.scrollIntoView({ block: "nearest", inline: "center" });
  };
  const height = TOP * 2 + LANE * (layout.agents.length + 1) + AXIS;
  const width = layout.width * zoom;
  return (
    <svg ref={picture} class="lanes-picture" width={width} height={height}>
      <title>Steps in time</title>
      {[undefined, ...layout.agents].map((agent, lane) => (
        <line
          key={agent ?? ""}
          class="lane-line"
          x1={0}
          x2={width}
          y1={laneY(lane)}
          y2={laneY(lane)}
        />
      ))}
      {layout.pauses.map((pause) => (
        <g key={pause.key} class="pause">
          <title>{`A pause of ${duration(pause.ms)}`}</title>
          <rect
            x={pause.x * zoom}
            y={TOP}
            width={pause.width * zoom}
            height={height - AXIS - TOP * 2}
            rx={4}
          />
          <text
            x={(pause.x + pause.width / 2) * zoom}
            y={height - AXIS - TOP - 6}
            text-anchor="middle"
          >
            {duration(pause.ms)}
          </text>
        </g>
      ))}
      <g class="axis">
        {spacedTicks(layout.ticks, zoom, TICK_APART).map(({ x, at }) => (
          <g key={x}>
            <line x1={x * zoom} x2={x * zoom} y1={TOP} y2={height - AXIS} />
            <text x={x * zoom + 3} y={height - 7}>
              {clockTime(at)}
            </text>
          </g>
        ))}
      </g>
      <g>
        {layout.arrows.map((arrow) => (
          <ArrowShape key={arrow.key} arrow={arrow} zoom={zoom} />
        ))}
        {layout.marks.map((mark) => (
          <MarkShape key={mark.key} mark={mark} zoom={zoom} />
        ))}
      </g>
      {layout.branches.map((branch) => (
        <BranchShape key={branch.key} branch={branch} zoom={zoom} laneY={laneY} />
      ))}
      {layout.bars.map((bar) => (
        <Took key={bar.key} bar={bar} zoom={zoom} />
      ))}
      {layout.bars.map((bar) => (
        <BarShape
          key={bar.key}
          bar={bar}
          zoom={zoom}
          href={hrefs.conversation(conversation, bar.task, bar.step)}
          isChosen={bar.key === chosenKey}
          isStop={bar.key === stopKey}
          onMove={(by) => move(bar, by)}
        />
      ))}
    </svg>
  );
}

function Legend({ steps }: { readonly steps: number }) {
  return (
    <p class="quiet legend">
      {plural(steps, "step")}: <span class="key is-committed" /> done <span class="key is-lost" />{" "}
      attempt that failed or was lost <span class="key is-waiting" /> a person was asked{" "}
      <span class="key is-failed" /> failed. An arrow is a hand-off, with the number of changed
      facts. A thin branch is a task that the step called; it ends when the answer arrives. Long
      pauses are shortened.
    </p>
  );
}

export interface LanesProps {
  readonly timeline: TimelineView;
  readonly task: string;
  readonly step: number;
}

export function Lanes({ timeline, task, step }: LanesProps) {
  const layout = useMemo(() => layOut(timeline), [timeline]);
  const box = useRef<HTMLDivElement>(null);
  const [zoom, setZoom] = useState<number>(1);
  const chosen = layout.bars.find(
    (bar) =>
      bar.task === task &&
      bar.step >= step &&
      (bar.committed?.joined?.from ?? bar.step) <= step &&
      bar.state !== "other",
  );
  const scrolledTo = useRef("");
  useEffect(() => {
    const element = box.current;
    const key = chosen?.key ?? "end";
    if (element === null || scrolledTo.current === key) return;
    scrolledTo.current = key;
    // Scrolls to the step in the address, or else to the newest one.
    element.scrollLeft =
      chosen === undefined ? element.scrollWidth : chosen.x * zoom - element.clientWidth / 2;
  }, [chosen?.key, layout]);
  const fit = (): void =>
    setZoom(
      Math.max(0.005, Math.min(2, ((box.current?.clientWidth ?? layout.width) - 4) / layout.width)),
    );
  const nearer = ZOOMS.find((one) => one > zoom + 0.01);
  const further = ZOOMS.findLast((one) => one < zoom - 0.01);
  return (
    <figure class="lanes card">
      <div class="lanes-tools">
        <Legend
          steps={layout.bars.reduce(
            (sum, { step, committed }) => sum + step - (committed?.joined?.from ?? step) + 1,
            0,
          )}
        />
        <fieldset class="zoom" aria-label="Size of the picture">
          <button
            type="button"
            onClick={() => further !== undefined && setZoom(further)}
            disabled={further === undefined}
            aria-label="Smaller"
          >
            −
          </button>
          <button type="button" onClick={fit}>
            Fit
          </button>
          <button
            type="button"
            onClick={() => nearer !== undefined && setZoom(nearer)}
            disabled={nearer === undefined}
            aria-label="Larger"
          >
            +
          </button>
        </fieldset>
      </div>
      <div class="lanes-body">
        <ul class="lane-names" aria-label="Lanes">
          <li class="quiet">user</li>
          {layout.agents.map((agent) => (
            <li key={agent}>
              <AgentLink name={agent} />
            </li>
          ))}
        </ul>
        <section
          class="lanes-scroll"
          ref={box}
          tabIndex={0}
          aria-label="Steps in time, scrolls sideways; arrow keys go from step to step"
        >
          <Picture
            layout={layout}
            zoom={zoom}
            conversation={timeline.conversation}
            chosenKey={chosen?.key}
          />
        </section>
      </div>
    </figure>
  );
}
