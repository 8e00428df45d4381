/** The negotiation of a team's context vectors. Pure. */
export { declaredBound } from "./declared-graph.ts";
export { foldEvidence, PROFILE_SHARE, settledEvidence } from "./evidence.ts";
export { negotiate, type TeamMember } from "./negotiation.ts";
export { resolveAlpha } from "./team-weights.ts";
