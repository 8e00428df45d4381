/** An agent's name, as a link to the agent's view if the user may see that. */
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
