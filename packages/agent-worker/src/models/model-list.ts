/** Asks the models of a list in turn, until one answers. Only the last one is waited for while it is overloaded. */
import { TriadError } from "@triad/protocol";
import type { Price } from "../authoring/price.ts";
import type { Model } from "../model.ts";
import { checkBudget, type ModelPorts } from "./ask-model.ts";

export interface ListedModel {
  /** As declared by the agent. The model itself is loaded on the first call. */
  readonly declared: string | undefined;
  readonly price: Price;
  readonly withinMs?: number | undefined;
  load(): Promise<Model>;
}

/** @param ask calls `began` when the first part of the answer has come. From then on, no other model is asked. */
export async function firstAnswer<P extends ModelPorts, T>(
  models: readonly ListedModel[],
  ports: P,
  ask: (model: ListedModel, ports: P, began: () => void) => Promise<T>,
): Promise<T> {
  for (const [i, model] of models.entries()) {
    const priced = { ...ports, price: model.price };
    checkBudget(priced);
    if (i === models.length - 1) return ask(model, priced, () => undefined);
    const late = new AbortController();
    const { withinMs } = model;
    const timer = withinMs === undefined ? undefined : setTimeout(() => late.abort(), withinMs);
    let hasBegun = false;
    const began = (): void => {
      hasBegun = true;
      clearTimeout(timer);
    };
    try {
      return await ask(model, { ...priced, mayRepeat: () => false, signal: () => AbortSignal.any([ports.signal(), late.signal]) }, began);
    } catch (error) {
      const isOfModel = late.signal.aborted || (error instanceof TriadError && error.code.startsWith("TRIAD_MODEL_"));
      if (hasBegun || !isOfModel || ports.signal().aborted || ports.mayRepeat?.(error) === false) throw error;
      const why = late.signal.aborted ? `${model.declared} did not answer within ${withinMs} ms` : (error as Error).message;
      ports.warn(`the next model is asked: ${why}`);
    } finally {
      clearTimeout(timer);
    }
  }
  throw new TriadError("TRIAD_MODEL_UNKNOWN", "the list of models is empty");
}
