/**
 * Draws one or two series over up to ten minutes. Screen readers get the same data as a table with
 * one row per minute.
 */
import type { Sample } from "@triad/protocol/words";
import { useState } from "preact/hooks";
import { clockTime } from "../../format.ts";
import { minutesShown } from "../../samples.ts";

export interface Series {
  readonly name: string;
  readonly of: (sample: Sample) => number | null;
  /** Draws the second of two lines more faintly. */
  readonly isFaint?: boolean;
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
  return [...groups].map(([minute, minuteSamples]) => {
    const values = minuteSamples.flatMap((sample) => of(sample) ?? []);
    return {
      at: minute * 60_000,
      mean:
        values.length === 0 ? null : values.reduce((sum, value) => sum + value, 0) / values.length,
    };
  });
}

function findPeak(samples: readonly Sample[], series: readonly Series[]): number | null {
  let peak: number | null = null;
  for (const sample of samples)
    for (const { of } of series) peak = Math.max(peak ?? 0, of(sample) ?? 0);
  return peak === null || peak === 0 ? null : peak;
}

/** Draws in a box of 100 by 100, which the stylesheet stretches. */
function Plot({ samples, series, unit }: Omit<SparkProps, "label">) {
  const [hoverX, setHoverX] = useState<number>();
  const peak = findPeak(samples, series);
  const minutes = minutesShown(samples);
  const endAt = samples.at(-1)?.at ?? 0;
  const toX = ({ at }: Sample): number => 100 - (100 * (endAt - at)) / (minutes * 60_000);
  const toY = (value: number): number => 98 - (90 * value) / Math.max(1, peak ?? 0);
  const hoveredSample =
    hoverX === undefined ? undefined : samples.find((one) => toX(one) >= hoverX);
  const describe = (sample: Sample): string => {
    const values = series.map(({ name, of }) => {
      const value = of(sample);
      return `${name} ${value === null ? "–" : unit(value)}`;
    });
    return [clockTime(sample.at), ...values].join(" · ");
  };
  return (
    <>
      <svg
        class="spark-plot"
        viewBox="0 0 100 100"
        preserveAspectRatio="none"
        aria-hidden="true"
        onPointerMove={({ clientX, currentTarget }) => {
          const { left, width } = currentTarget.getBoundingClientRect();
          setHoverX((100 * (clientX - left)) / width);
        }}
        onPointerLeave={() => setHoverX(undefined)}
      >
        {series.map(({ name, of, isFaint }) => {
          const samplesWithValue = samples.filter((sample) => of(sample) !== null);
          if (samplesWithValue[0] === undefined) return null;
          const line = `M${samplesWithValue.map((one) => `${toX(one)} ${toY(of(one) ?? 0)}`).join("L")}`;
          return (
            <g key={name} class={isFaint ? "is-faint" : ""}>
              {isFaint ? null : (
                <path class="spark-area" d={`${line}V98H${toX(samplesWithValue[0])}Z`} />
              )}
              <path d={line} />
            </g>
          );
        })}
        {hoveredSample && <path class="is-faint" d={`M${toX(hoveredSample)} 0V100`} />}
      </svg>
      <p class="spark-scale" aria-hidden="true">
        <span>{minutes} min</span>
        <span>{peak === null ? "" : `peak ${unit(peak)}`}</span>
      </p>
      <p class="spark-told" aria-hidden="true">
        {hoveredSample && describe(hoveredSample)}
      </p>
    </>
  );
}

export function Spark({ label, samples, series, unit }: SparkProps) {
  return (
    <div class="spark">
      <Plot samples={samples} series={series} unit={unit} />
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
