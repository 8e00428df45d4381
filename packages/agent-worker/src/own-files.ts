/** Tells Triad's own code from that of its users. */

/**
 * URL of the folder that contains this package and its neighbours: `packages/` in a checkout,
 * `lib/` in the package `triad`. Bundlers would take `new URL("../", import.meta.url)` for a file
 * to bundle.
 */
export const NEIGHBOURS: string = import.meta.url.replace(/(?:[^/]+\/){2}[^/]+$/, "");

const FOLDER = NEIGHBOURS.replace(/^file:\/\//, "");
/** Bundles lie in a folder with the name of their build, such as `dist-0.8.0-1a2b3c4d`. */
const CODE = /^[^/]+\/(?:src|dist(?:-[^/]+)?)\//;

export const isOwnFile = (url: string): boolean =>
  url.startsWith(NEIGHBOURS) && CODE.test(url.slice(NEIGHBOURS.length));

/** @param frame a line of a stack, with a URL or a path */
export const isOwnFrame = (frame: string): boolean => CODE.test(frame.split(FOLDER)[1] ?? "");
