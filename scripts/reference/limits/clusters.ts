import { whole } from "../../../packages/protocol/src/display/figures.ts";
import * as limits from "../../../packages/protocol/src/limits.ts";
import type { LimitRows } from "./units.ts";

export const CLUSTER_LIMITS: LimitRows = {
  "pools of a team": whole(limits.POOLS_MAX),
};
