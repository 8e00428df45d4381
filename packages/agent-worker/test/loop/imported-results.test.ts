import { CLUSTER_VOICE } from "@triad/protocol";
import { expect, it, vi } from "vitest";
import { warnOfImportedResults } from "../../src/loop/imported-results.ts";

const tools = { search: { toModelOutput: () => "short" }, plain: {} };

it.each([
  [1, "now", CLUSTER_VOICE, "search"],
  [0, "now", CLUSTER_VOICE, "plain"],
  [0, "earlier", CLUSTER_VOICE, "search"],
  [0, "now", "assistant", "search"],
])("warns %i times of results of the task %s, by %s, of %s", (count, task, by, toolName) => {
  const messages = [{ role: "tool", by: "assistant", parts: [{ type: "tool-result", toolName }] }];
  const entries = Array(2).fill({ task, by, messages });
  const turn = { task: "now", log: { warn: vi.fn() } };
  warnOfImportedResults(
    turn as never,
    { entries, isCut: false, summary: undefined },
    tools as never,
  );
  expect(turn.log.warn).toHaveBeenCalledTimes(count);
});
