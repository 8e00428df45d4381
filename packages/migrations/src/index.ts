export { loadFrozenRules } from "./frozen.ts";
export { acceptCopy, settleSyncs } from "./lmdb-sync-marks.ts";
export { migrate } from "./migrate.ts";
