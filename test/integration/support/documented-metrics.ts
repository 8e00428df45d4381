/**
 * The names of all metrics in docs/reference/metrics.md. Tests check that a cluster has them and that
 * Prometheus finds them.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { REPOSITORY_ROOT } from "@triad/testkit";

const page = readFileSync(join(REPOSITORY_ROOT, "docs/reference/metrics.md"), "utf8");
export const DOCUMENTED_METRICS: readonly string[] = [...page.matchAll(/^\| `(triad_\w+)`/gm)].map(
  ([, name = ""]) => name,
);
