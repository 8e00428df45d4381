/** Shows the scores and ratings of each version of the team, against the version before it. */
import { RATING_SCORE, type VersionView } from "@triad/protocol/words";
import { whole } from "../../format.ts";
import { hrefs } from "../../route.ts";
import { Columns } from "../charts/columns.tsx";
import { ScrollBox } from "../controls/scroll-box.tsx";
import { Compared, INTERVALS, IntervalCell } from "./comparison.tsx";

export function VersionScores({ versions }: { readonly versions: readonly VersionView[] }) {
  const rows = versions.flatMap(({ version, scores = [] }) =>
    scores.map((score) => ({ version, ...score })),
  );
  if (rows.length === 0) return null;
  return (
    <section aria-labelledby="scores">
      <h2 id="scores">Scores</h2>
      <p class="lead">{INTERVALS}</p>
      <ScrollBox label="Scores">
        <table>
          <Columns
            of={[
              "Score",
              "Version",
              "Conversations|num",
              "Mean|num",
              "Against the version before|num",
              "State",
              "Tasks",
            ]}
          />
          <tbody>
            {rows
              .toSorted((a, b) => a.name.localeCompare(b.name))
              .map(({ name, version, conversations, score, difference, comparison }) => (
                <tr key={`${name} ${version}`}>
                  <th scope="row">{name === RATING_SCORE ? "ratings" : name}</th>
                  <td>
                    <code>{version.slice(0, 12)}</code>
                  </td>
                  <td class="num">{whole(conversations)}</td>
                  <IntervalCell of={score} />
                  <IntervalCell of={difference} hasSigns />
                  <Compared state={comparison} />
                  <td>
                    <a href={hrefs.tasks({ low: name })}>with a low score</a>
                  </td>
                </tr>
              ))}
          </tbody>
        </table>
      </ScrollBox>
    </section>
  );
}
