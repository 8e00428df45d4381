/** Selects the routing rules by a team's `defaults`. No other rule reads the switches for routing. */
import { type Defaults, getDefaults, type TeamManifest } from "@triad/protocol";
import { ROUTING_RULES_0_6, ROUTING_RULES_0_7 } from "../../released/routing/older-rules.ts";
import type { RouterSettings } from "../../routing/router-settings.ts";
import type { TaskRecord } from "../records/records.ts";
import type { StateReader } from "../store/state-reader.ts";
import { getTaskDefaults } from "../store/task-defaults.ts";
import { CURRENT_ROUTING_RULES, type RoutingRules } from "./routing-rules.ts";

function selectRules({ followsMatrix, drawsAmongAgents }: Defaults): RoutingRules {
  if (followsMatrix) return CURRENT_ROUTING_RULES;
  return drawsAmongAgents ? ROUTING_RULES_0_7 : ROUTING_RULES_0_6;
}

/** For what all versions of a team share: the capability matrix, and the router that reads it. */
export function getTeamRoutingRules(tx: StateReader): RoutingRules {
  return selectRules(getDefaults(tx.team()));
}

/** For the hand-offs, calls and failover of one task. They follow the version that runs the task. */
export function getTaskRoutingRules(tx: StateReader, task: TaskRecord | undefined): RoutingRules {
  return selectRules(getTaskDefaults(tx, task));
}

export function getRouterSettings(
  team: Pick<TeamManifest, "defaults" | "ratingWeight"> | undefined,
): RouterSettings {
  return selectRules(getDefaults(team)).createRouterSettings(team?.ratingWeight);
}
