/**
 * Compares the versions of the team if there are several: their share of the tasks and their
 * results.
 */

import type { VersionView } from "@triad/protocol/words";
import { duration, number, usd, whole } from "../../format.ts";
import { Columns } from "../charts/columns.tsx";
import { Operation } from "../controls/operation.tsx";
import { ScrollBox } from "../controls/scroll-box.tsx";
import { useAnswer } from "../hooks/use-answer.ts";
import { VersionScores } from "./version-scores.tsx";

/** The cluster sums these figures over all agents, which is too expensive to do every second. */
const EVERY_MS = 5_000;
const NOTHING = "–";

export function Versions() {
  const { value } = useAnswer<{ readonly versions: readonly VersionView[] }>(
    "/v1/versions",
    Math.floor(Date.now() / EVERY_MS),
  );
  const versions = value?.versions ?? [];
  return (
    <>
      {versions.length < 2 ? null : <VersionTable versions={versions} />}
      <VersionScores versions={versions} />
    </>
  );
}

function VersionTable({ versions }: { readonly versions: readonly VersionView[] }) {
  return (
    <section aria-labelledby="versions">
      <h2 id="versions">Versions of the team</h2>
      <ScrollBox label="Versions of the team">
        <table>
          <Columns
            of={[
              "Version",
              "Tasks|num",
              "Workers",
              "Running|num",
              "Steps|num",
              "Failed|num",
              "Failed tool calls|num",
              "Quality|num",
              "Took|num",
              "Cost|num",
            ]}
          />
          <tbody>
            {versions.map((one) => (
              <Row key={one.version} one={one} />
            ))}
          </tbody>
        </table>
      </ScrollBox>
      {versions.map(({ version, takenBack }) =>
        takenBack === undefined ? null : (
          <p key={version}>
            <code>{version.slice(0, 12)}</code> was rolled back: {takenBack}
          </p>
        ),
      )}
    </section>
  );
}

function Row({ one }: { readonly one: VersionView }) {
  return (
    <tr>
      <td>
        <code>{one.version.slice(0, 12)}</code>
        {one.current ? " (current)" : ""}{" "}
        <Operation
          name="Use for all"
          title={`Give all tasks to version ${one.version.slice(0, 12)}`}
          means="New tasks go to this version from now on. The workers of other versions keep running."
          path={`/v1/versions/${encodeURIComponent(one.version)}/share`}
          request={{ method: "POST", body: { share: 1 } }}
          isOffered={one.share < 1 && one.workers.length > 0}
        />
      </td>
      <td class="num">{number(100 * one.share)} %</td>
      <td>{one.workers.length === 0 ? NOTHING : one.workers.join(", ")}</td>
      <td class="num">{whole(one.running)}</td>
      <td class="num">{whole(one.steps)}</td>
      <td class="num">{whole(one.failures)}</td>
      <td class="num">
        {one.toolCalls === undefined
          ? NOTHING
          : `${whole(one.failedToolCalls ?? 0)} of ${whole(one.toolCalls)}`}
      </td>
      <td class="num">{one.quality === null ? NOTHING : number(one.quality)}</td>
      <td class="num">{one.latencyMs === null ? NOTHING : duration(one.latencyMs)}</td>
      <td class="num">{one.costUsd === null || one.costUsd === 0 ? NOTHING : usd(one.costUsd)}</td>
    </tr>
  );
}
