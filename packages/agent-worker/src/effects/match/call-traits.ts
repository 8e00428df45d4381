/** What the checks for changed code need to know of a call, whatever its kind. */
import type { KindName } from "@triad/protocol";
import type { EffectCall } from "../call.ts";
import type { CallPolicy } from "../policy.ts";

export interface CallTraits {
  readonly kind: KindName;
  readonly name: string;
  /** `content`: Triad has derived the id from the call's input. */
  readonly id: "none" | "content" | "own";
  readonly readOnly: boolean;
  /** `exactQuestion`: an answer counts only if it was given to the same text. */
  readonly waitsFor: "signal" | "question" | "exactQuestion" | undefined;
  /** A model is asked again, because its last response failed the schema or the check. */
  readonly isRepair: boolean;
  /** See RecordedModelCall. */
  readonly hasStreamBegun: (() => boolean) | undefined;
}

export function describeCall({
  call,
  policy,
}: {
  readonly call: EffectCall;
  readonly policy: CallPolicy;
}): CallTraits {
  const contentId = "contentId" in call ? call.contentId : undefined;
  return {
    kind: call.kind,
    name: call.name,
    id: call.id === undefined ? "none" : call.id === contentId ? "content" : "own",
    readOnly: policy.access === "read",
    waitsFor: readWait(call),
    isRepair: call.kind === "model" && call.isRepair === true,
    hasStreamBegun: call.kind === "model" ? call.hasStreamBegun : undefined,
  };
}

function readWait(call: EffectCall): CallTraits["waitsFor"] {
  if (call.kind === "sleep") return call.signal && "signal";
  // The call of a tool in the browser has no text that a person reads.
  if (!("question" in call) || call.words === undefined) return undefined;
  return call.isExact ? "exactQuestion" : "question";
}
