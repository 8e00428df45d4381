/** From level 11 on, all teams behave alike, whatever `defaults` they were stored with. */
import type { State } from "./state.ts";

export function migrateToLevel11(state: State): void {
  // The chats of a team with older `defaults` had another retention, and their waits for the user
  // may have had none. The entry that raises the level has no time, so the rules finish this.
  state.put("meta", { ...state.get("meta"), upgradedAt: "pending" });
}
