/**
 * Shows what the team's file says about an agent: its model, its triple (prompt, context and
 * capability matrix), its tools, and the agents that it may hand off to or call.
 */
import type { AgentView } from "@triad/protocol/words";
import { Columns } from "../charts/columns.tsx";
import { ScrollBox } from "../controls/scroll-box.tsx";
import { useAnswer } from "../hooks/use-answer.ts";
import { AgentLink } from "./agent-link.tsx";
import { Triple } from "./triple.tsx";

/** The name of an agent, or of a skill. Only an agent has a page. */
function Target({ name }: { readonly name: string }) {
  const { value } = useAnswer<AgentView>(`/v1/agents/${encodeURIComponent(name)}`);
  return value === undefined ? name : <AgentLink name={name} />;
}

function TargetList({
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
        {names.flatMap((name, i) => [i === 0 ? "" : ", ", <Target key={name} name={name} />])}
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
  const { description, model, handoffs, calls } = agent;
  return (
    <>
      {description === undefined ? null : <p dir="auto">{description}</p>}
      <dl class="named-values">
        <div>
          <dt>Model</dt>
          <dd>{model === undefined ? "none is named" : <code>{model}</code>}</dd>
        </div>
        <TargetList label="Hands off to" names={handoffs} />
        <TargetList label="Calls" names={calls} />
      </dl>
      <Triple agent={agent} />
      <section aria-labelledby="tools">
        <h2 id="tools">Tools</h2>
        <Tools tools={agent.tools ?? []} />
      </section>
    </>
  );
}
