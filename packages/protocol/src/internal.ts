/**
 * Names that only Triad's own packages share. They may change in any release. A new name belongs
 * here, unless users need it: what `index.ts` exports is promised for ever.
 */
export { NEWEST_DEFAULTS } from "./team/defaults.ts";
export { findStringEnd } from "./text/json-string.ts";
