/**
 * From level 11 on, all teams behave alike, whatever `defaults` they were stored with. Each tenant
 * has an index of its open tasks.
 */
import { migrateFacts } from "./level-11-facts.ts";
import { migrateWrites } from "./level-11-writes.ts";
import type { DeriveKey, State } from "./state.ts";

const TEAM_FIELDS = ["defaults", "idf"];
/** Only the routing of older `defaults` and of level 1 has read them. */
const AGENT_FIELDS = ["attempts", "prototypes"];

function omit(record: object, fields: readonly string[]): object {
  return Object.fromEntries(Object.entries(record).filter(([name]) => !fields.includes(name)));
}

interface Task {
  readonly openedAt: number;
  readonly scores?: object;
}

function indexOpenTasks(state: State): void {
  const add = (id: string, { openedAt, scores }: Task): void => {
    if (scores !== undefined) return;
    const space = /@([A-Za-z0-9][\w-]{0,39})$/.exec(id)?.[1] ?? "";
    state.put(`opened/${space}/${String(openedAt).padStart(16, "0")}/${id}`, { openedAt });
  };
  // After a retry, only the task itself has the time of its first opening.
  for (const key of state.list("open/").keys()) {
    const id = key.slice("open/".length);
    add(id, state.get(`task/${id}`) as Task);
  }
  for (const [key, rest] of state.list("rest/")) add(key.slice("rest/".length), rest as Task);
}

export function migrateToLevel11(state: State, deriveKey: DeriveKey): void {
  indexOpenTasks(state);
  // The history of facts is read from fields that the migration of writes removes.
  migrateFacts(state);
  migrateWrites(state, deriveKey);

  const team = state.get("team");
  if (team !== undefined) state.put("team", omit(team, TEAM_FIELDS));
  for (const [key, version] of state.list("version/"))
    state.put(key, { ...version, team: omit((version as { team: object }).team, TEAM_FIELDS) });
  for (const [key, agent] of [...state.list("agent/"), ...state.list("vagent/")])
    state.put(key, omit(agent, AGENT_FIELDS));

  // The chats of a team with older `defaults` had another retention, and their waits for the user
  // may have had none. The entry that raises the level has no time, so the rules finish this.
  state.put("meta", { ...state.get("meta"), upgradedAt: "pending" });
}
