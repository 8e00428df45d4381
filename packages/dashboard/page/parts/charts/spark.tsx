/**
 * Draws one or two series over up to ten minutes. Screen readers get the same data as a table with
 * one row per minute.
 */
import type { Sample } from "@triad/protocol/words";
import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import { clockTime } from "../../format.ts";
import { minutesShown } from "../../samples.ts";

export interface Series {
  readonly name: string;
  readonly of: (sample: Sample) => number | null;
  /** Draws the second of two lines more faintly. */
  readonly isFaint?: boolean;
}

const HEIGHT = 46;

/** Reads colours from the stylesheet, which defines them for light and dark mode. */
function colour(name: string): string {
  return getComputedStyle(document.documentElement).getPropertyValue(name).trim();
}

function optionsOf(
  width: number,
  series: readonly Series[],
  minutes: () => number,
  onPoint: (index: number | null) => void,
): uPlot.Options {
  return {
    width,
    height: HEIGHT,
    padding: [4, 0, 2, 0],
    legend: { show: false },
    cursor: {
      x: true,
      y: false,
      points: { size: 5 },
      drag: { x: false, y: false, setScale: false },
    },
    axes: [{ show: false }, { show: false }],
    scales: {
      x: { time: true, range: (_plot, _min, max) => [max - minutes() * 60, max] },
      y: { range: (_plot, _min, max) => [0, Math.max(1, max * 1.1)] },
    },
    series: [
      {},
      ...series.map(
        ({ isFaint = false }): uPlot.Series => ({
          stroke: colour(isFaint ? "--faint-line" : "--accent"),
          width: 1.5,
          spanGaps: true,
          points: { show: false },
          ...(isFaint ? {} : { fill: colour("--accent-wash") }),
        }),
      ),
    ],
    hooks: { setCursor: [(plot) => onPoint(plot.cursor.idx ?? null)] },
  };
}

export interface SparkProps {
  readonly label: string;
  readonly samples: readonly Sample[];
  readonly series: readonly Series[];
  readonly unit: (value: number) => string;
}

/** The mean of each minute's values. */
function byMinute(
  samples: readonly Sample[],
  of: Series["of"],
): readonly { readonly at: number; readonly mean: number | null }[] {
  const groups = Map.groupBy(samples, ({ at }) => Math.floor(at / 60_000));
  return [...groups].map(([minute, inIt]) => {
    const values = inIt.flatMap((sample) => of(sample) ?? []);
    return {
      at: minute * 60_000,
      mean:
        values.length === 0 ? null : values.reduce((sum, value) => sum + value, 0) / values.length,
    };
  });
}

function peakOf(samples: readonly Sample[], series: readonly Series[]): number | null {
  let peak: number | null = null;
  for (const sample of samples)
    for (const { of } of series) peak = Math.max(peak ?? 0, of(sample) ?? 0);
  return peak === null || peak === 0 ? null : peak;
}

export function Spark({ label, samples, series, unit }: SparkProps) {
  const place = useRef<HTMLDivElement>(null);
  const told = useRef<HTMLParagraphElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  const shown = useRef(samples);
  shown.current = samples;
  useEffect(() => {
    const element = place.current;
    if (element === null) return undefined;
    const tell = (index: number | null): void => {
      const sample = index === null ? undefined : shown.current[index];
      const values =
        sample === undefined ? [] : series.map(({ name, of }) => [name, of(sample)] as const);
      const text = values
        .map(([name, value]) => `${name} ${value === null ? "–" : unit(value)}`)
        .join(" · ");
      if (told.current !== null)
        told.current.textContent = sample === undefined ? "" : `${clockTime(sample.at)} · ${text}`;
    };
    const build = (): void => {
      plot.current?.destroy();
      plot.current = new uPlot(
        optionsOf(element.clientWidth, series, () => minutesShown(shown.current), tell),
        dataOf(shown.current, series),
        element,
      );
    };
    build();
    const resized = new ResizeObserver(() =>
      plot.current?.setSize({ width: element.clientWidth, height: HEIGHT }),
    );
    resized.observe(element);
    const scheme = matchMedia("(prefers-color-scheme: dark)");
    scheme.addEventListener("change", build);
    return () => {
      resized.disconnect();
      scheme.removeEventListener("change", build);
      plot.current?.destroy();
      plot.current = undefined;
    };
  }, []);
  useEffect(() => plot.current?.setData(dataOf(samples, series)), [samples]);
  const peak = peakOf(samples, series);
  return (
    <div class="spark">
      <div ref={place} class="spark-plot" aria-hidden="true" />
      <p class="spark-scale" aria-hidden="true">
        <span>{minutesShown(samples)} min</span>
        <span>{peak === null ? "" : `peak ${unit(peak)}`}</span>
      </p>
      <p ref={told} class="spark-told" aria-hidden="true" />
      <div class="only-read">
        <table>
          <caption>{label}, the last ten minutes, means by the minute</caption>
          <thead>
            <tr>
              <th scope="col">minute</th>
              {series.map(({ name }) => (
                <th key={name} scope="col">
                  {name}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {byMinute(samples, series[0]?.of ?? (() => null)).map(({ at }, i) => (
              <tr key={at}>
                <th scope="row">{clockTime(at)}</th>
                {series.map(({ name, of }) => {
                  const mean = byMinute(samples, of)[i]?.mean ?? null;
                  return <td key={name}>{mean === null ? "none" : unit(mean)}</td>;
                })}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </div>
  );
}

function dataOf(samples: readonly Sample[], series: readonly Series[]): uPlot.AlignedData {
  return [
    samples.map(({ at }) => at / 1000),
    ...series.map(({ of }) => samples.map(of)),
  ] as uPlot.AlignedData;
}
