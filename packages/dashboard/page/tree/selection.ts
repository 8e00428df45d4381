/** Translates between a row of a tree and the address that opens it. Pure. */
import type { Branch } from "@triad/protocol/internal";
import type { TaskLink, TreeRow } from "@triad/protocol/words";
import { hrefs } from "../route.ts";

export interface Selection {
  readonly task: string;
  /** 0: no panel is open. */
  readonly step: number;
  /** One call of the step, as `nameCall` writes it. */
  readonly call?: string | undefined;
  /** If `task` is a subagent's: the task of this conversation that it works for. */
  readonly run?: string | undefined;
}

/**
 * Identifies a call within its step by the ensemble member and the effect's number, as in "0.3".
 */
export const nameCall = (
  { member, inCheck }: { readonly member: number; readonly inCheck?: boolean },
  n: number,
): string => `${inCheck ? "check" : member}.${n}`;

export const getCall = (row: TreeRow): string | undefined =>
  row.effect === undefined ? undefined : nameCall(row, row.effect);

export function createHref(conversation: string, branch: Branch): string {
  let root = branch;
  while (root.parent !== undefined) root = root.parent;
  const { task, step } = branch.row;
  return hrefs.conversation(conversation, task, step, {
    call: getCall(branch.row),
    run: root.row.task === task ? undefined : root.row.task,
  });
}

export const createLinkHref = ({ conversation, task, step }: TaskLink): string =>
  hrefs.conversation(conversation, task, step);

/** Finds the selected row. A step has no row of its own, so its agent's row is selected. */
export function findSelected(
  branches: readonly Branch[],
  { task, step, call }: Selection,
): Branch | undefined {
  const taskBranches = branches.filter(({ row }) => row.task === task);
  const callBranch =
    call === undefined
      ? undefined
      : taskBranches.find(({ row }) => row.step === step && getCall(row) === call);
  return (
    callBranch ??
    taskBranches.findLast(
      ({ row }) => row.kind === "agent" && row.effect === undefined && row.step <= step,
    ) ??
    taskBranches[0]
  );
}
