/** Shows what an agent has learned about its variants: a table, and their shares over time. */
import {
  type AgentVariantsView,
  AS_WRITTEN,
  RATING_SCORE,
  type VariantView,
} from "@triad/protocol/words";
import { useEffect } from "preact/hooks";
import { duration, percent, usd, whole } from "../../format.ts";
import { Columns } from "../charts/columns.tsx";
import { Operation } from "../controls/operation.tsx";
import { ScrollBox } from "../controls/scroll-box.tsx";
import { useAnswer } from "../hooks/use-answer.ts";
import { Ago } from "../values/ago.tsx";
import { Compared, INTERVALS, IntervalCell } from "./comparison.tsx";

/** Stopping a variant changes no task and so causes no event. The view therefore also polls. */
const POLL_INTERVAL_MS = 3_000;
const COLOURS = 6;
const COLUMNS = [
  "Variant",
  "State",
  "Share|num",
  "Scored|num",
  "Score|num",
  "Difference|num",
  "Cost|num",
  "Took|num",
  "Change",
];

const colourOf = (k: number): string => `variant-${k === 0 ? 0 : 1 + ((k - 1) % (COLOURS - 1))}`;

/** Nothing if the agent has no variants. */
export function Variants({ agent }: { readonly agent: string }) {
  const { value, again: refetch } = useAnswer<{ readonly agents: readonly AgentVariantsView[] }>(
    `/v1/variants?agent=${encodeURIComponent(agent)}`,
  );
  const [view] = value?.agents ?? [];
  const hasVariants = view !== undefined;
  useEffect(() => {
    const timer = hasVariants ? setInterval(refetch, POLL_INTERVAL_MS) : undefined;
    return () => clearInterval(timer);
  }, [hasVariants]);
  if (view === undefined) return null;
  return (
    <section aria-labelledby="variants">
      <h4 id="variants">Variants</h4>
      <p class="lead">
        They learn from{" "}
        {view.learnsFrom === RATING_SCORE ? "people's ratings" : `the score ${view.learnsFrom}`}.{" "}
        {INTERVALS}
      </p>
      <ScrollBox label="Variants">
        <table>
          <Columns of={COLUMNS} />
          <tbody>
            {view.variants.map((one, k) => (
              <Row key={one.name} agent={agent} one={one} k={k} />
            ))}
          </tbody>
        </table>
      </ScrollBox>
      {view.variants.map(({ name, stopped }) =>
        stopped === undefined ? null : (
          <p key={name} class="tone-bad">
            {name} was stopped <Ago at={stopped.at} />: {stopped.reason}.
          </p>
        ),
      )}
      <Shares view={view} />
    </section>
  );
}

function Row({
  agent,
  one: variant,
  k,
}: {
  readonly agent: string;
  readonly one: VariantView;
  readonly k: number;
}) {
  const isStopped = variant.stopped !== undefined;
  const renderSwitch = (runs: boolean, name: string, means: string) => (
    <Operation
      name={name}
      title={`${name} the variant ${variant.name}`}
      means={means}
      path={`/v1/agents/${encodeURIComponent(agent)}/variants`}
      request={{ method: "POST", body: { variant: variant.name, runs } }}
      isOffered={variant.name !== AS_WRITTEN && runs === isStopped}
    />
  );
  return (
    <tr>
      <th scope="row">
        <span class={`variant-key ${colourOf(k)}`} /> {variant.name}
        <span class="quiet variant-about" title={variant.about} dir="auto">
          {variant.about}
        </span>
      </th>
      <Compared state={variant.state} />
      <td class="num">{percent(variant.share)}</td>
      <td class="num">
        {whole(variant.scored)} of {whole(variant.conversations)}
      </td>
      <IntervalCell of={variant.score} />
      <IntervalCell of={variant.difference} hasSigns />
      <td class="num">{variant.costUsd === null ? "–" : usd(variant.costUsd)}</td>
      <td class="num">{variant.latencyMs === null ? "–" : duration(variant.latencyMs)}</td>
      <td>
        {renderSwitch(
          false,
          "Stop",
          "It gets no more conversations. Conversations that use it get another variant at their next step.",
        )}
        {renderSwitch(true, "Start", "It restarts without its earlier scores.")}
      </td>
    </tr>
  );
}

/**
 * A stacked chart of the shares. An empty area belonged to variants that the agent no longer has.
 */
function Shares({ view: { history = [], variants } }: { readonly view: AgentVariantsView }) {
  const [first, last] = [history[0], history.at(-1)];
  if (first === undefined || last === undefined || first === last) return null;
  const listBoundaryPoints = (count: number): readonly string[] =>
    history.map(({ conversations, shares }) => {
      const below = variants
        .slice(0, count)
        .reduce(
          (sum, { name }) => sum + (Object.hasOwn(shares, name) ? (shares[name] ?? 0) : 0),
          0,
        );
      return `${(100 * conversations) / last.conversations},${100 - 100 * below}`;
    });
  return (
    <figure class="card variant-shares">
      <figcaption>Shares of new conversations, from 0 to 100 %</figcaption>
      <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
        {variants.map(({ name }, k) => (
          <polygon
            key={name}
            class={colourOf(k)}
            points={[...listBoundaryPoints(k + 1), ...listBoundaryPoints(k).toReversed()].join(" ")}
          >
            <title>{name}</title>
          </polygon>
        ))}
      </svg>
      <p class="quiet variant-axis">
        <span>
          first conversation, <Ago at={first.at} />
        </span>
        <span>
          after {whole(last.conversations)}, <Ago at={last.at} />
        </span>
      </p>
    </figure>
  );
}
