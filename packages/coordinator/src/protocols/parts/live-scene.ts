/**
 * Merges the live output of a running step into its recorded scene, which is the step's texts,
 * reasoning and other parts in order (shown-text.ts). The code is pure.
 */
import type { Emitted } from "./live-text.ts";
import type { Recorded } from "./recorded-step.ts";
import { type NonTextPart, type Scene, withLive } from "./shown-text.ts";
import { INPUT_DATA, showProviderPart, type UiDetail, USAGE_DATA } from "./ui-parts.ts";

export function buildLiveScene(
  { scene: recorded, callIds }: Recorded,
  step: number,
  live: Emitted | undefined,
  uiDetail?: UiDetail,
): Scene {
  if (live === undefined) return recorded;
  const scene = withLive(recorded, live.text);
  const skipsLiveReasoning =
    live.thoughts === "" ||
    scene.some((item) => typeof item !== "string" && item.type === "thoughts");
  const thoughts: Scene = skipsLiveReasoning
    ? []
    : [{ type: "thoughts", text: live.thoughts, isWhole: false }];
  // A tool's streamed input is sent only until the calls themselves are recorded.
  const hasCalls = recorded.some((item) => typeof item !== "string" && "sharedId" in item);
  const liveParts = live.parts.flatMap((part, i): readonly NonTextPart[] => {
    const id = `live-${live.fence}-${live.skipped + i}`;
    if (part.type === "data") return [{ ...part, step, id, transient: true }];
    if (part.type === "input" && uiDetail === "route" && !hasCalls)
      return [{ type: "data", name: INPUT_DATA, data: { ...part }, step, id, transient: true }];
    if (part.type !== "progress") return [];
    const call = callIds.get(part.toolCall);
    return call === undefined ? [] : [{ type: "progress", step, id, call, output: part.output }];
  });
  // The progress of a call that has ended comes before its result.
  const byCall = Map.groupBy(liveParts, (part) => (part.type === "progress" ? part.call : ""));
  const listProgressBefore = (item: Scene[number]): Scene =>
    typeof item !== "string" && item.type === "result" ? (byCall.get(item.id) ?? []) : [];
  const withProgress = scene.flatMap((item) => [...listProgressBefore(item), item]);
  // Provider-executed calls are shown from the live output only until the model's response is
  // recorded, because the record has them at their correct positions.
  const providerCalls = (
    uiDetail !== undefined && recorded.every((item) => Object(item).name === USAGE_DATA)
      ? live.parts
      : []
  )
    .flatMap((part) => (part.type === "providerCall" ? part.parts : []))
    .flatMap((part) => showProviderPart(part, step));
  return [...thoughts, ...providerCalls, ...withProgress, ...liveParts];
}
