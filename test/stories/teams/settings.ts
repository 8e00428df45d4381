/** What the environment tells the team of the stories, and its way to the simulated world. */
import { TOKENS_PER_RESPONSE } from "../world/contract.ts";

export const { WORLD_URL } = process.env;
export const GUARDED = Boolean(process.env["GUARDED"]);
export const HAS_ACTORS = Boolean(process.env["ACTORS"]);
/** Counts the deployments, from 1. */
export const VERSION = Number(process.env["VERSION"]);

export const price = {
  inputUsdPerMillion: 0,
  outputUsdPerMillion: 1_000_000 / TOKENS_PER_RESPONSE,
};

export async function post<Body extends object>(
  space: string,
  route: string,
  body?: Body & { readonly key?: string },
  signal: AbortSignal | null = null,
): Promise<string> {
  const response = await fetch(`${WORLD_URL}/${space}/${route}`, {
    method: "POST",
    headers: { "idempotency-key": body?.key ?? "" },
    body: JSON.stringify(body ?? {}),
    signal,
  });
  const text = await response.text();
  if (!response.ok) throw new Error(text);
  return text;
}

/** A GET, because Triad takes any other request for a write. */
export async function get<Query extends object>(
  space: string,
  route: string,
  query?: Query,
): Promise<string> {
  const json = encodeURIComponent(JSON.stringify(query ?? {}));
  const response = await fetch(`${WORLD_URL}/${space}/${route}?${json}`);
  const text = await response.text();
  if (!response.ok) throw new Error(text);
  return text;
}
