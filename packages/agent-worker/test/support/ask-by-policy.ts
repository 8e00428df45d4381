import { OutageWaits } from "../../src/effects/retry/outages.ts";
import { ModelClock } from "../../src/models/model-clock.ts";
import { askModels } from "../../src/models/model-list.ts";
import type { ModelPorts } from "../../src/models/model-ports.ts";

/** Sends a request to one model as often as the policy for failures says, without a step. */
export function askByPolicy<T>(
  request: () => Promise<T>,
  given: Partial<ModelPorts> = {},
): Promise<T> {
  const ports: Partial<ModelPorts> = {
    clock: new ModelClock(() => 0),
    outages: new OutageWaits({}, 0),
    effects: {
      run: async () => undefined,
      listUnclaimed: () => [],
      noteUnrecordedTool: () => undefined,
      readLike: () => "",
      broken: undefined,
    },
    budgetLeftUsd: () => undefined,
    signal: () => new AbortController().signal,
    nowMs: () => 0,
    random: () => 0,
    pause: () => () => undefined,
    sleep: async () => undefined,
    log: () => undefined,
    reportUnrecordedCost: () => undefined,
    ...given,
  };
  const model = { declared: "m", load: () => Promise.reject(new Error("not needed")) };
  const send = async () => {
    const answer = await request();
    return { spent: { tokensIn: 0, tokensOut: 0, costUsd: 0 }, accept: () => answer };
  };
  return askModels({ models: [model], send }, ports as ModelPorts);
}
