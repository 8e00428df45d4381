/** Loads the generated files in the folder `frozen`, each only when a log needs it. */
import { createRequire } from "node:module";
import type { State } from "./state.ts";

const require = createRequire(import.meta.url);

interface FirstRules {
  readonly applyEntry: (...entry: unknown[]) => { readonly effects: unknown };
  readonly rehearse: (...command: unknown[]) => { readonly effects: unknown };
}

/** The rules of level 0 call an entry's events `effects`. */
function renameEffects(rules: FirstRules): object {
  const rename = ({ effects, ...result }: { readonly effects: unknown }): object => ({
    ...result,
    events: effects,
  });
  return {
    ...rules,
    applyEntry: (...entry: unknown[]) => rename(rules.applyEntry(...entry)),
    rehearse: (...command: unknown[]) => rename(rules.rehearse(...command)),
  };
}

// The names are written out, so that tools which trace imports find the files.
const RULES: readonly (() => object)[] = [
  () => renameEffects(require("../frozen/level-0.js").LEVEL_0),
  () => require("../frozen/level-1.js").LEVEL_1,
  () => require("../frozen/level-2.js").LEVEL_2,
  () => require("../frozen/level-3.js").LEVEL_3,
  () => require("../frozen/level-4.js").LEVEL_4,
  () => require("../frozen/level-5.js").LEVEL_5,
  () => require("../frozen/level-6.js").LEVEL_6,
  () => require("../frozen/level-7.js").LEVEL_7,
  () => require("../frozen/level-8.js").LEVEL_8,
  () => require("../frozen/level-9.js").LEVEL_9,
  () => require("../frozen/level-10.js").LEVEL_10,
];

/** The rules of a released level. They implement the coordinator's interface `Rules`. */
export function loadFrozenRules(level: number): object {
  const load = RULES[level];
  if (load === undefined) throw new Error(`the rules of level ${level} are not frozen`);
  return load();
}

/** Returns the writes of the migration to a level up to 10. A removed record is undefined. */
export function runFrozenMigration(
  state: State,
  level: number,
): ReadonlyMap<string, object | undefined> {
  return require("../frozen/migrations.js").MIGRATE(state, level);
}
