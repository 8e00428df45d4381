/**
 * Draws an agent's qualities over the outcomes that this coordinator has seen: one labelled line
 * per skill, and the same data as a table.
 */
import type { AgentHistoryView } from "@triad/protocol/words";
import { useEffect, useRef, useState } from "preact/hooks";
import { clockTime, number } from "../../format.ts";
import { ScrollBox } from "../controls/scroll-box.tsx";

const WIDTH_MAX = 860;
const WIDTH_MIN = 240;
const HEIGHT = 180;
const LEFT = 34;
const RIGHT = 110;
const TOP = 10;
const BOTTOM = 22;
const LABEL_SPACING = 14;

/** Places the labels at the lines' ends so that none overlap. */
function layOutLabels(
  ends: readonly { readonly skill: string; readonly y: number }[],
): ReadonlyMap<string, number> {
  const positions = new Map<string, number>();
  let nextFreeY = TOP;
  for (const { skill, y } of ends.toSorted((a, b) => a.y - b.y)) {
    const position = Math.max(nextFreeY, y);
    positions.set(skill, position);
    nextFreeY = position + LABEL_SPACING;
  }
  return positions;
}

/**
 * The available width. The picture is drawn for it, because scaled-down letters would be unreadable
 * on a phone.
 */
function useWidth() {
  const place = useRef<HTMLElement>(null);
  const [width, setWidth] = useState(WIDTH_MAX);
  useEffect(() => {
    if (place.current === null) return undefined;
    const resized = new ResizeObserver(([entry]) =>
      setWidth(Math.min(WIDTH_MAX, Math.max(WIDTH_MIN, entry?.contentRect.width ?? 0))),
    );
    resized.observe(place.current);
    return () => resized.disconnect();
  }, []);
  return { place, width };
}

export function QualityLines({ points }: { readonly points: AgentHistoryView["points"] }) {
  const { place, width } = useWidth();
  const skills = [...new Set(points.flatMap((point) => Object.keys(point.skills)))];
  const x = (i: number): number =>
    LEFT + (points.length < 2 ? 0 : (i / (points.length - 1)) * (width - LEFT - RIGHT));
  const y = (quality: number): number => TOP + (1 - quality) * (HEIGHT - TOP - BOTTOM);
  const ends = skills.map((skill) => ({
    skill,
    y: y(
      points.findLast((point) => point.skills[skill] !== undefined)?.skills[skill]?.quality ?? 0,
    ),
  }));
  const labels = layOutLabels(ends);
  return (
    <figure class="quality-lines" ref={place}>
      <svg viewBox={`0 0 ${width} ${HEIGHT}`} aria-hidden="true">
        {[0, 0.5, 1].map((level) => (
          <g key={level} class="grid">
            <line x1={LEFT} x2={width - RIGHT} y1={y(level)} y2={y(level)} />
            <text x={LEFT - 6} y={y(level) + 4} text-anchor="end">
              {level}
            </text>
          </g>
        ))}
        {skills.map((skill, n) => {
          const line = points.flatMap((point, i) => {
            const estimate = point.skills[skill];
            return estimate === undefined ? [] : [`${x(i)},${y(estimate.quality)}`];
          });
          return (
            <g key={skill} class={`line line-${n % 4}`}>
              <polyline points={line.join(" ")} />
              <text x={width - RIGHT + 8} y={(labels.get(skill) ?? 0) + 4}>
                {skill}
              </text>
            </g>
          );
        })}
      </svg>
      <details>
        <summary>The same as a table</summary>
        <ScrollBox label="Qualities over time">
          <table>
            <caption class="only-read">Qualities over time</caption>
            <thead>
              <tr>
                <th scope="col">Time</th>
                {skills.map((skill) => (
                  <th key={skill} scope="col" class="num">
                    {skill}
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>
              {points.map((point) => (
                <tr key={point.at}>
                  <th scope="row">{clockTime(point.at)}</th>
                  {skills.map((skill) => {
                    const estimate = point.skills[skill];
                    return (
                      <td key={skill} class="num">
                        {estimate === undefined
                          ? ""
                          : `${number(estimate.quality)} (${estimate.samples})`}
                      </td>
                    );
                  })}
                </tr>
              ))}
            </tbody>
          </table>
        </ScrollBox>
      </details>
    </figure>
  );
}
