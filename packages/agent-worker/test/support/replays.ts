/** The past of a replay is a test conversation. Its tasks are recorded as the API records them. */
import { recordingOf } from "@triad/coordinator/memory";
import type { Recording } from "@triad/protocol";
import { expect } from "vitest";
import { LAZY_SDK } from "../../src/adapters/lazy-sdk.ts";
import { Allowance, type ReplaySetup } from "../../src/replay/allowance.ts";
import type { MemoryCluster } from "../../src/testing/memory-cluster.ts";
import { modelsOf } from "../../src/testing/test-models.ts";
import type { ModelScript, TestConversation } from "../../src/testing.ts";

export const MODEL = "openai:simulated";
export const EXACT = { verdict: "same", why: undefined, live: { modelCalls: 0, reads: 0 } };
export const call = (name: string, input = {}) => ({ calls: [{ name, input }] });

export const clusterOf = (chat: TestConversation): MemoryCluster =>
  Reflect.get(chat, "cluster") as MemoryCluster;

/** As JSON, like a kept file. */
export async function recorded(chat: TestConversation, task = "task-1"): Promise<Recording> {
  const cluster = clusterOf(chat);
  const { state } = cluster.leader;
  return JSON.parse(
    JSON.stringify(
      await recordingOf(state, cluster.leader.task(task), async (body) => cluster.textOf(body)),
    ),
  );
}

export function setupOf(model: ModelScript, more: Partial<ReplaySetup> = {}): ReplaySetup {
  const none = (): never => expect.unreachable();
  return {
    models: modelsOf(model, { of: none, real: none, sdk: LAZY_SDK }),
    sdk: LAZY_SDK,
    allowance: new Allowance(),
    ...more,
  };
}
