/** One figure on a card, with a chart of its last ten minutes. */
import type { Sample } from "@triad/protocol/words";
import { number } from "../../format.ts";
import { samples } from "../../live.ts";
import { useStore } from "../../store.ts";
import { type Series, Spark } from "./spark.tsx";

interface FigureProps {
  readonly name: string;
  readonly value: string;
  readonly note: string;
  readonly href?: string;
  readonly series: readonly Series[];
  readonly unit: (value: number) => string;
}

export function Figure({ name, value, note, href, series, unit }: FigureProps) {
  const known = useStore(samples);
  return (
    <article class="card figure">
      <h3>{href === undefined ? name : <a href={href}>{name}</a>}</h3>
      <p class="value">{value}</p>
      <p class="note">{note}</p>
      <Spark label={name} samples={known} series={series} unit={unit} />
    </article>
  );
}

export const perSecond = (value: number): string => `${number(value)}/s`;

/** A value that is unknown for the time before the coordinator's start. */
export const counted =
  (of: (sample: Sample) => number) =>
  (sample: Sample): number | null =>
    sample.restored === true ? null : of(sample);
