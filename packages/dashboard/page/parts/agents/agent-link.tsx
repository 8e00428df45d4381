/** An agent's name. It leads to the agent's page for readers who may see it. */
import { useSeesAll } from "../../reader.ts";
import { hrefs } from "../../route.ts";

export function AgentLink({ name }: { readonly name: string }) {
  return useSeesAll() ? (
    <a href={hrefs.agent(name)} title={name}>
      {name}
    </a>
  ) : (
    <span title={name}>{name}</span>
  );
}
