/**
 * Shows the capability matrix as a table: each agent's success rate, rating, time and cost for each
 * of its skills.
 */
import type { AgentView, MeasuredView } from "@triad/protocol/words";
import { duration, number, percent, plural, usd, whole } from "../../format.ts";
import { Columns } from "../charts/columns.tsx";
import { ScrollBox } from "../controls/scroll-box.tsx";
import { AgentLink } from "./agent-link.tsx";

const ALL_WORK = "*";
/** The text after `|` is the column's CSS class. */
const METRIC_COLUMNS = ["Success", "Rating", "Time|num", "Cost|num", "Tasks|num"];

/** A coordinator of 0.7.0 reports no measurements. */
const NOT_REPORTED: Readonly<Record<string, MeasuredView | undefined>> = { [ALL_WORK]: undefined };

function RatioCell({
  of,
  words,
  detail,
}: {
  readonly of: number;
  readonly words: string;
  readonly detail: string;
}) {
  const tone = of >= 0.8 ? "ok" : of >= 0.5 ? "warn" : "bad";
  return (
    <td>
      <span class={`matrix-share tone-${tone}`} style={{ "--share": `${100 * of}%` }}>
        {words}
      </span>{" "}
      <small class="quiet">{detail}</small>
    </td>
  );
}

function MetricCells({ of }: { readonly of: MeasuredView }) {
  const { tasks, failures, success, ratings, rating, latencyMs, costUsd } = of;
  if (tasks + failures + ratings === 0)
    return (
      <td class="quiet" colSpan={METRIC_COLUMNS.length}>
        nothing measured yet
      </td>
    );
  return (
    <>
      {success === null ? (
        <td class="quiet">not measured</td>
      ) : (
        <RatioCell
          of={success}
          words={percent(success)}
          detail={failures === 0 ? "" : plural(failures, "failed attempt")}
        />
      )}
      {rating === null ? (
        <td class="quiet">not rated</td>
      ) : (
        <RatioCell of={rating} words={number(rating)} detail={plural(ratings, "rating")} />
      )}
      {latencyMs === null ? (
        <td class="num quiet">not measured</td>
      ) : (
        <td class="num">{duration(latencyMs)}</td>
      )}
      {costUsd ? <td class="num">{usd(costUsd)}</td> : <td class="num quiet">not measured</td>}
      <td class="num">{whole(tasks)}</td>
    </>
  );
}

/** @param isOfTeam with a column for the agents' names */
export function Matrix({
  agents,
  isOfTeam = false,
}: {
  readonly agents: readonly AgentView[];
  readonly isOfTeam?: boolean;
}) {
  return (
    <ScrollBox label="Rows of the matrix">
      <table class="matrix">
        <caption class="only-read">Capability matrix</caption>
        <Columns of={[...(isOfTeam ? ["Agent"] : []), "Skill", ...METRIC_COLUMNS]} />
        <tbody>
          {agents.flatMap(({ id, measured = NOT_REPORTED }) =>
            Object.entries(measured).map(([skill, figures], i, all) => (
              <tr key={`${id} ${skill}`}>
                {isOfTeam && i === 0 ? (
                  <th scope="row" rowSpan={all.length}>
                    <AgentLink name={id} />
                  </th>
                ) : null}
                <td>{skill === ALL_WORK ? "all its work" : <code>{skill}</code>}</td>
                {figures ? (
                  <MetricCells of={figures} />
                ) : (
                  <td class="quiet" colSpan={METRIC_COLUMNS.length}>
                    not reported
                  </td>
                )}
              </tr>
            )),
          )}
        </tbody>
      </table>
    </ScrollBox>
  );
}
