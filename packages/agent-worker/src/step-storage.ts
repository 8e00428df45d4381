/**
 * An AsyncLocalStorage for values that belong to a step, and may lead to its user's texts.
 *
 * Whatever a step opens keeps the step's async context for as long as it exists: a pool of database
 * connections, a timer, a session with an MCP server. With a plain AsyncLocalStorage, that would
 * keep the whole conversation in memory, also after its deletion. Here, the context only has keys.
 * The values belong to the step's turn, and are freed with it.
 */
import { AsyncLocalStorage } from "node:async_hooks";

type Values = WeakMap<Slot, unknown>;

/** What an async context has in place of a value. Outside a step, it has the value itself. */
type Slot = { readonly scope: StepScope } | { readonly scope: undefined; readonly value: unknown };

const scopes = new AsyncLocalStorage<StepScope>();
const valuesByTurn = new WeakMap<object, Values>();

export class StepScope {
  private turn: object | undefined;
  private values: Values | undefined;
  private weakValues: WeakRef<Values> | undefined;

  constructor(turn: object) {
    this.turn = turn;
  }

  static findCurrent(): StepScope | undefined {
    return scopes.getStore();
  }

  run<T>(code: () => T): T {
    return scopes.run(this, code);
  }

  /**
   * The step has ended or is suspended. From now on, its values stay only as long as something else
   * refers to its turn, such as a call that still runs, or the cache of suspended steps.
   */
  release(): void {
    const { turn, values } = this;
    if (turn !== undefined && values !== undefined) {
      valuesByTurn.set(turn, values);
      this.weakValues = new WeakRef(values);
    }
    this.turn = undefined;
    this.values = undefined;
  }

  /** Undefined if they have been freed. Most short steps never need any. */
  getValues(): Values | undefined {
    if (this.turn !== undefined) this.values ??= new WeakMap();
    return this.values ?? this.weakValues?.deref();
  }
}

export class StepStorage<T> {
  private readonly slots = new AsyncLocalStorage<Slot>();
  private readonly freed: T | undefined;

  /**
   * @param freed the value that leftover work of a step gets, once the step's own value is freed
   */
  constructor(freed?: T) {
    this.freed = freed;
  }

  getStore(): T | undefined {
    const slot = this.slots.getStore();
    if (slot?.scope === undefined) return slot?.value as T | undefined;
    // A rerun of a step may begin in the async context of one of its tools, and must not inherit it.
    if (slot.scope !== scopes.getStore()) return undefined;
    const values = slot.scope.getValues();
    return values === undefined ? this.freed : (values.get(slot) as T);
  }

  run<Args extends unknown[], R>(value: T, code: (...args: Args) => R, ...args: Args): R {
    return this.slots.run(createSlot(value), code, ...args);
  }

  enterWith(value: T): void {
    this.slots.enterWith(createSlot(value));
  }
}

function createSlot(value: unknown): Slot {
  const scope = scopes.getStore();
  const values = scope?.getValues();
  if (scope === undefined || values === undefined) return { scope: undefined, value };
  const slot = { scope };
  values.set(slot, value);
  return slot;
}
