/**
 * Counts the tool calls of each version of the team. A tool's error goes to the model and fails no
 * step, so the figures of steps alone would not show a version whose tool is broken.
 */
import { keys } from "../records/keys.ts";
import type { Member } from "../records/records.ts";
import type { VersionToolRecord } from "../records/version-records.ts";
import type { Application } from "../store/application.ts";
import { findVersionByWorkerId } from "../store/version-lookup.ts";
import { recordRegression } from "./regressions.ts";
import { recordToolBug, recordToolSuccess } from "./version-trial.ts";

/** Bounds the records of a version, because a team may create its tools for each task. */
export const TOOLS_MAX = 256;
/** The further tools are counted together under this name, which no tool can have. */
const OTHER_TOOLS = "(other)";

/** Calls of one tool that have ended in a step. */
export interface EndedToolCalls {
  readonly tool: string;
  readonly calls: number;
  readonly failedCalls: number;
  /** Set if each of the calls threw a bug, such as a TypeError: the message of the last one. */
  readonly bug?: string | undefined;
}

export function countToolCalls(
  app: Application,
  taskId: string,
  member: Member,
  ended: EndedToolCalls,
): void {
  const { tx } = app;
  const version = findVersionByWorkerId(tx, member.worker);
  if (version === undefined) return;

  const key = keys.versionTool(version, ended.tool);
  const before = tx.get(key);
  const isOverLimit =
    before === undefined &&
    ended.tool !== OTHER_TOOLS &&
    tx.list(keys.versionTools(version)).size >= TOOLS_MAX;
  if (isOverLimit) {
    countToolCalls(app, taskId, member, { ...ended, tool: OTHER_TOOLS, bug: undefined });
    return;
  }

  const figures: VersionToolRecord = {
    version,
    tool: ended.tool,
    calls: (before?.calls ?? 0) + ended.calls,
    failedCalls: (before?.failedCalls ?? 0) + ended.failedCalls,
    bugsInARow: ended.bug === undefined ? 0 : (before?.bugsInARow ?? 0) + ended.calls,
  };
  tx.put(key, figures);

  const agent = member.agent ?? "";
  if (ended.failedCalls > 0) recordRegression(app, agent, ended.tool);
  if (ended.bug !== undefined) recordToolBug(app, taskId, agent, figures, ended.bug);
  else if (before !== undefined && before.calls === before.failedCalls)
    recordToolSuccess(app, figures);
}
