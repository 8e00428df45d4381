/**
 * The state, as migrations see it. They spell out their keys and fields, because the coordinator's
 * types describe only the newest level.
 */
export interface State {
  get(key: string): object | undefined;
  list(prefix: string): ReadonlyMap<string, object>;
  first(prefix: string, limit: number, after?: string): ReadonlyMap<string, object>;
  put(key: string, record: object): void;
  remove(key: string): void;
}

/** Derives a call's idempotency key from its address. Services store these keys, so it never changes. */
export type DeriveKey = (
  place: { readonly task: string; readonly step: number; readonly member: number },
  n: number,
  round: number,
) => string;
