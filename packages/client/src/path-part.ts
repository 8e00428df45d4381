/** Builds the paths and queries of requests. */
import { TriadError } from "@triad/protocol/words";

/** An id as a part of a path. Without this check, an empty one would ask for the whole list. */
export function pathPart(id: string): string {
  if (typeof id !== "string" || id === "")
    throw new TriadError("TRIAD_BAD_REQUEST", `An id is needed, not ${JSON.stringify(id)}.`);
  return encodeURIComponent(id);
}

/** The query of an address, with its `?`. The items of a list are separated by commas. */
export function queryOf(fields: object): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(fields))
    if (value !== undefined) query.set(name, String(value));
  return query.size === 0 ? "" : `?${query}`;
}
