/** From level 11 on, all teams behave alike, whatever `defaults` they were stored with. */
import type { State } from "./state.ts";

const TEAM_FIELDS = ["defaults", "idf"];
/** Only the routing of older `defaults` and of level 1 has read them. */
const AGENT_FIELDS = ["attempts", "prototypes"];

function omit(record: object, fields: readonly string[]): object {
  return Object.fromEntries(Object.entries(record).filter(([name]) => !fields.includes(name)));
}

export function migrateToLevel11(state: State): void {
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
