/**
 * URL of the folder that contains this package and its neighbours: `packages/` in a checkout,
 * `lib/` in the package `triad`. Bundlers would take `new URL("../", import.meta.url)` for a file
 * to bundle.
 */
export const NEIGHBOURS: string = import.meta.url.replace(/(?:[^/]+\/){4}[^/]+$/, "");
