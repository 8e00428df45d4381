/**
 * The functions that check a team file before a worker runs it. This entry point loads nothing of
 * the worker itself, so that `triad up` does not wait for that.
 */

import type { draftTeamExamples } from "./example-drafts.ts";

export { teamWarnings } from "../authoring/team-warnings.ts";
export { loadProblem } from "../process/threads/load-problem.ts";
export { findTeam } from "../process/threads/load-team.ts";
export { CodeKeeper, type TeamCode, versionOf } from "../process/threads/team-code.ts";
export { packageWarnings } from "../subprocess/package-warnings.ts";
export { modelLacks } from "./models/declared-model.ts";

export const draftExamples: typeof draftTeamExamples = async (...args) =>
  (await import("./example-drafts.ts")).draftTeamExamples(...args);
