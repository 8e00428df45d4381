/**
 * The negotiation of a team's context vectors. Pure. Workers compute `turn.context` with it, and
 * coordinators the agreement.
 */
export { declaredBound } from "./declared-graph.ts";
export { evidenceOf } from "./evidence.ts";
export { contextAfter, NegotiatingTeam } from "./negotiating-team.ts";
export { resolveAlpha } from "./team-weights.ts";
