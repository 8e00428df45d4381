/** Finds the tool approvals, and their states, in the `UIMessage`s that a chat UI has sent. */

export interface UiApproval {
  readonly approvalId: string;
  readonly toolCallId: string;
  /** `granted`: the user has said yes, and the call has no result yet. */
  readonly state: "open" | "granted" | "denied";
}

export function listUiApprovals(
  messages: readonly { readonly parts: readonly object[] }[],
): readonly UiApproval[] {
  return messages.flatMap(({ parts }) => parts.flatMap((part) => readApproval(part) ?? []));
}

function readApproval(part: object): UiApproval | undefined {
  const { approval, toolCallId, state } = Object(part);
  if (typeof approval?.id !== "string" || typeof toolCallId !== "string") {
    return undefined;
  }
  const names = { approvalId: approval.id, toolCallId };
  if (approval.approved === false) {
    return { ...names, state: "denied" };
  }
  if (state === "approval-requested") {
    return { ...names, state: "open" };
  }
  const isGranted = state === "approval-responded" && approval.approved === true;
  return isGranted ? { ...names, state: "granted" } : undefined;
}
