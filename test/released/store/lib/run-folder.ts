/**
 * Prepares a folder for one run of a cluster: the team, the model's answers, and the files that
 * agents use as their outside world.
 */
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterOptions } from "./cluster.ts";

const TEAM = join(import.meta.dirname, "..", "team");
/** Costs 5 + 5 thousandths of a dollar per call, at the team's prices. */
const USAGE = { tokensIn: 5, tokensOut: 5 };

/**
 * Sets a retention of ten years, so that nothing stored expires. `up` of the first release allows
 * only 11 days, because it passes the value to its coordinators in milliseconds, and they read at
 * most nine digits. Coordinators that read the file themselves accept ten years, as documented.
 */
const LONG_RETENTION = `export default process.argv[2] === "coordinator" ? { retention: "3650d", keyTtl: "3650d" } : {};\n`;
/** After this time, everything that was applied is in the state on disk. */
export const CHECKPOINT_MS = 1_500;

/** Takes effect at the next start. */
export function keepForLong(folder: string): void {
  writeFileSync(join(folder, "triad.config.ts"), LONG_RETENTION);
}

/**
 * @param run `first` or `later`. The model's answers and the effects' results contain it, so a
 *   repeated call can be recognised
 */
export function prepareFolder(
  checkout: string,
  folder: string,
  run: "first" | "later",
  http: number,
): ClusterOptions {
  cpSync(TEAM, join(folder, "team"), { recursive: true });
  const answers = ["verse", "refrain"].map((key) =>
    JSON.stringify({ key, text: `a ${key} of the ${run} run`, usage: USAGE }),
  );
  writeFileSync(join(folder, "team", "answers.jsonl"), `${answers.join("\n")}\n`);
  const outside = join(folder, "outside");
  mkdirSync(outside, { recursive: true });
  const env = { GOLDEN_OUTSIDE: outside, GOLDEN_RUN: run };
  return { checkout, folder, team: join(folder, "team", "team.ts"), workers: 2, http, env };
}
