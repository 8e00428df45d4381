/**
 * Asks the models of a list in turn, until one answers. Only the last one is waited for while it is
 * overloaded.
 */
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

export interface Begun {
  /** The model has written something, so `withinMs` is over. */
  wrote(): void;
  /** People have seen some of its text. From then on, no other model is asked in this attempt. */
  shown(): void;
}

export interface ListPorts extends ModelPorts {
  readonly models: readonly ListedModel[];
  /** Gets each failure of a model of which nobody has seen any text. */
  failed?(model: ListedModel, error: unknown): void;
}

/** The same list, which begins with the model at this place. */
export const beginningAt = (
  models: readonly ListedModel[],
  place: number,
): readonly ListedModel[] => [
  ...models.slice(place % models.length),
  ...models.slice(0, place % models.length),
];

export async function firstAnswer<P extends ListPorts, T>(
  ports: P,
  ask: (model: ListedModel, ports: P, begun: Begun, isLast: boolean) => Promise<T>,
): Promise<T> {
  const { models } = ports;
  for (const [i, model] of models.entries()) {
    const priced = { ...ports, price: model.price };
    checkBudget(priced);
    const isLast = i === models.length - 1;
    const late = new AbortController();
    const { withinMs } = model;
    const timer =
      withinMs === undefined || isLast ? undefined : setTimeout(() => late.abort(), withinMs);
    let isShown = false;
    const begun = {
      wrote: () => clearTimeout(timer),
      shown() {
        isShown = true;
        clearTimeout(timer);
      },
    };
    const hurried = {
      mayRepeat: () => false,
      signal: () => AbortSignal.any([ports.signal(), late.signal]),
    };
    try {
      return await ask(model, isLast ? priced : { ...priced, ...hurried }, begun, isLast);
    } catch (error) {
      const isOfModel =
        late.signal.aborted ||
        (error instanceof TriadError && error.code.startsWith("TRIAD_MODEL_"));
      if (isShown || !isOfModel || ports.signal().aborted || ports.mayRepeat?.(error) === false)
        throw error;
      ports.failed?.(model, error);
      if (isLast) throw error;
      const why = late.signal.aborted
        ? `${model.declared} did not answer within ${withinMs} ms`
        : (error as Error).message;
      ports.warn(`the next model is asked: ${why}`);
    } finally {
      clearTimeout(timer);
    }
  }
  throw new TriadError("TRIAD_MODEL_UNKNOWN", "the list of models is empty");
}
