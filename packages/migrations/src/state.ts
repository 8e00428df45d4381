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
