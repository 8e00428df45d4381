/**
 * The concierge's public parts, for its agents and for the benchmarks. Everything here is pure
 * except the loader in `data/source.ts`.
 */
export type { Dialogue, Domain, GoldAct } from "./data/dialogue.ts";
export { DOMAINS, isDomain } from "./data/dialogue.ts";
export { DATA_VARIABLE, findDataSource, loadTables } from "./data/source.ts";
export { respond } from "./domain/respond.ts";
export type { Facts } from "./nlu/frame.ts";
export { decide, planTurn } from "./nlu/plan.ts";
export { trailOf } from "./nlu/references.ts";
