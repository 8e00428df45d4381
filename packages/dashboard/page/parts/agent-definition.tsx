/**
 * What the team's file says about an agent: its model, its instructions, its tools, and the agents
 * that it may reach.
 */
import type { AgentView } from "@triad/protocol/words";
import { AgentLink } from "./agent-link.tsx";
import { Columns } from "./columns.tsx";
import { LongText } from "./long-text.tsx";
import { ScrollBox } from "./scroll-box.tsx";

function Others({
  label,
  names,
}: {
  readonly label: string;
  readonly names: readonly string[] | undefined;
}) {
  if (names === undefined) return null;
  return (
    <div>
      <dt>{label}</dt>
      <dd>
        {names.flatMap((name, i) => [i === 0 ? "" : ", ", <AgentLink key={name} name={name} />])}
      </dd>
    </div>
  );
}

function Tools({ tools = [] }: Pick<AgentView, "tools">) {
  if (tools.length === 0)
    return <p class="quiet">It lists none. Its code may still choose some when it runs.</p>;
  return (
    <ScrollBox label="List of tools">
      <table>
        <Columns of={["Tool", "What the model reads"]} />
        <tbody>
          {tools.map(({ name, description, needsApproval }) => (
            <tr key={name}>
              <th scope="row">
                {name}{" "}
                {needsApproval === true ? <small class="tone-warn">asks for approval</small> : null}
              </th>
              <td dir="auto">{description}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </ScrollBox>
  );
}

export function AgentDefinition({ agent }: { readonly agent: AgentView }) {
  const { description, model, handoffs, calls, instructed, triple } = agent;
  const { template, version } = triple.prompt;
  return (
    <>
      {description === undefined ? null : <p dir="auto">{description}</p>}
      <dl class="named-values">
        <div>
          <dt>Model</dt>
          <dd>{model === undefined ? "none is named" : <code>{model}</code>}</dd>
        </div>
        <Others label="Hands off to" names={handoffs} />
        <Others label="Calls" names={calls} />
      </dl>
      <section aria-labelledby="prompt">
        <h2 id="prompt">
          {instructed === undefined ? `Prompt, version ${version}` : "Instructions"}
        </h2>
        {instructed !== undefined && template === "" ? (
          <p class="quiet">A function writes them anew for each call of the model.</p>
        ) : (
          <LongText
            text={template}
            label={instructed === undefined ? "Prompt template" : "Instructions"}
          />
        )}
      </section>
      <section aria-labelledby="tools">
        <h2 id="tools">Tools</h2>
        <Tools tools={agent.tools ?? []} />
      </section>
    </>
  );
}
