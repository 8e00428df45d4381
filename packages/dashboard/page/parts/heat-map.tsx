/**
 * A table of agents and skills. The depth of the colour shows the quality, grey shows uncertainty,
 * and the number stands beside it.
 */
import type { AgentView } from "@triad/protocol/words";
import { number, percent, plural } from "../format.ts";
import { qualityInWords, uncertainty } from "../quality-words.ts";
import { hrefs } from "../route.ts";
import { ScrollBox } from "./scroll-box.tsx";

export function HeatMap({ agents }: { readonly agents: readonly AgentView[] }) {
  const skills = [...new Set(agents.flatMap(({ triple }) => Object.keys(triple.capabilities)))];
  return (
    <ScrollBox label="Qualities" class="wide-table heat-box">
      <table class="heat">
        <caption class="only-read">Quality of each agent at each skill</caption>
        <thead>
          <tr>
            <th scope="col">Agent</th>
            {skills.map((skill) => (
              <th key={skill} scope="col" class="heat-skill">
                <span>{skill}</span>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {agents.map(({ id, triple }) => (
            <tr key={id}>
              <th scope="row">
                <a href={hrefs.agent(id)}>{id}</a>
              </th>
              {skills.map((skill) => {
                const known = triple.capabilities[skill];
                if (known === undefined) {
                  return (
                    <td key={skill} class="heat-none">
                      <span class="only-read">cannot</span>
                      <span aria-hidden="true">·</span>
                    </td>
                  );
                }
                const { quality, samples, done } = known;
                const sure = 1 - uncertainty(samples);
                const title = `${id} at ${skill}: ${number(quality)}, ${qualityInWords(quality, samples)}. ${plural(samples, "finished step")}, ${percent(done)} of attempts done.`;
                return (
                  <td
                    key={skill}
                    class="heat-cell"
                    title={title}
                    style={{
                      "--depth": `${Math.round(quality * 100)}%`,
                      "--sure": `${Math.round(25 + 75 * sure)}%`,
                    }}
                  >
                    <span>{number(quality)}</span>
                    <span class="only-read">, {plural(samples, "sample")}</span>
                  </td>
                );
              })}
            </tr>
          ))}
        </tbody>
      </table>
    </ScrollBox>
  );
}
