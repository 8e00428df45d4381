/** Links to the logs of processes, for readers who may see them. */
import { useMay } from "../../reader.ts";
import { hrefs } from "../../route.ts";

export function LogLinks({ of: ids }: { readonly of: readonly string[] }) {
  if (!useMay("operate")) return null;
  return (
    <span class="log-links">
      {ids.map((id) => (
        <a key={id} href={hrefs.log(id)}>
          Log of {id}
        </a>
      ))}
    </span>
  );
}
