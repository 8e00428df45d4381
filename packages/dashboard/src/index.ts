/**
 * Exports the paths of the dashboard's static files, for the server that serves them.
 * `build/build.ts` builds them from `page/`.
 */
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";

const folder = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/**
 * The built files. In a checkout, scripts/bootstrap builds them; the published package contains
 * them.
 */
export const dashboardFolder: string = folder("../dist/page");

const inCheckout = folder("../../../research/results");

/**
 * The experiments' results: those of the checkout, or else those that the package was built with.
 */
export const experimentsFolder: string = existsSync(folder("../../../pnpm-workspace.yaml"))
  ? inCheckout
  : folder("../dist/page/experiments");
