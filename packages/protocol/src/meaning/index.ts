/**
 * Compares texts by their meaning. Pure. Coordinators route with it, and workers search
 * conversations.
 */

export { CONFIDENCE_OF_CHANCE } from "./confidence.ts";
export { describeJobs, findSharedJobs, type TeamJobs } from "./jobs.ts";
export { type Lessons, Matcher } from "./matcher.ts";
export { type Described, descriptionOf, takersOf, withoutTexts } from "./purposes.ts";
export { gistOf, type Readability, TextVectors } from "./text-vectors.ts";
export { cosine, fromStored, lengthOf, resize, scaleToUnit } from "./vectors.ts";
