/**
 * Implements `turn.usage()`. A replay skips the code of a finished tool, so the model calls inside
 * it are read from their records. A record counts only once the code has got the result of its call
 * or of a tool around it, so that a replay sees the same sums as the first run. The same holds for
 * a subagent, whose tokens the cluster has summed.
 */
import { type Dispatch, type JournalEntry, loadOutcome, type StoredBody } from "@triad/protocol";
import type { ChatTurn } from "../authoring/chat-agent.ts";
import type { TokenCounts } from "../authoring/models/price.ts";
import { textToValue } from "../authoring/results/stored-value.ts";
import type { ModelRecord } from "./model-record.ts";

export interface MeteredModelRecord extends ModelRecord, TokenCounts {
  /** The `modelId` of the application's model. Records of release 1.0.0 lack it. */
  readonly requestedModel?: string;
}

interface ModelCall extends TokenCounts {
  readonly model: string;
}

type ReadBody = (body: StoredBody) => Promise<string>;

const COUNTS = ["tokensIn", "tokensOut", "tokensInCached", "tokensInCacheWrite"] as const;
const PARALLEL_LOADS = 16;

export class AnswerUsage {
  /** The finished model calls of earlier runs that don't count yet, by the numbers of their records. */
  private readonly uncounted = new Map<number, ModelCall>();
  private readonly recordsByParent: Map<number | undefined, readonly { readonly n: number }[]>;
  private readonly sums = new Map<string, Record<(typeof COUNTS)[number], number>>();
  /** The tokens of the subagents that don't count yet, by the ids of their tasks. */
  private readonly called: Map<unknown, readonly ModelCall[]>;
  private loadFailure: { readonly error: unknown } | undefined;

  private constructor({ effects = [], openEffects = [], calledUsage = [] }: Dispatch) {
    this.called = Map.groupBy(calledUsage, ({ task }): unknown => task);
    this.recordsByParent = Map.groupBy([...effects, ...openEffects], ({ parent }) => parent);
  }

  /** `turn.usage()` is synchronous, so the recorded responses are read before `chat` runs. */
  static async load(dispatch: Dispatch, readBody: ReadBody): Promise<AnswerUsage> {
    const usage = new AnswerUsage(dispatch);
    const records = (dispatch.effects ?? []).filter(({ kind }) => kind === "model").values();
    const loadRemaining = async (): Promise<void> => {
      for (const record of records) {
        await usage.loadRecord(record, readBody);
      }
    };
    try {
      await Promise.all(Array.from({ length: PARALLEL_LOADS }, loadRemaining));
    } catch (error) {
      // An answer that never reads its usage does not need these records.
      usage.loadFailure = { error };
    }
    return usage;
  }

  /** Counts a response that this run has received from a provider. */
  addResponse(response: MeteredModelRecord): void {
    this.add(toModelCall(response));
  }

  /** Counts what earlier runs have recorded of this call, and of the calls inside it. */
  addRecorded(n: number): void {
    const call = this.uncounted.get(n);
    if (call !== undefined) {
      this.uncounted.delete(n);
      this.add(call);
    }
    for (const inner of this.recordsByParent.get(n) ?? []) {
      this.addRecorded(inner.n);
    }
  }

  /** Call this when the answer is aborted, because the code will not reach the remaining records. */
  addAllRecorded(): void {
    for (const n of this.uncounted.keys()) {
      this.addRecorded(n);
    }
    for (const task of this.called.keys()) {
      this.addCalled(task);
    }
  }

  addCalled(task: unknown): void {
    for (const call of this.called.get(task) ?? []) {
      this.add(call);
    }
    this.called.delete(task);
  }

  /** Takes over the sums of the run that was stopped. */
  restore(sums: ReturnType<ChatTurn["usage"]>): void {
    this.sums.clear();
    for (const [model, counts] of Object.entries(sums)) {
      this.add({ model, ...counts });
    }
  }

  /** @throws TriadError if a recorded response could not be read */
  read(): ReturnType<ChatTurn["usage"]> {
    if (this.loadFailure !== undefined) {
      throw this.loadFailure.error;
    }
    return this.readLoaded();
  }

  readLoaded(): ReturnType<ChatTurn["usage"]> {
    const sorted = [...this.sums].sort(([a], [b]) => (a < b ? -1 : 1));
    return Object.fromEntries(
      sorted.map(([model, { tokensInCached, tokensInCacheWrite, ...totals }]) => [
        model,
        {
          ...totals,
          ...(tokensInCached > 0 && { tokensInCached }),
          ...(tokensInCacheWrite > 0 && { tokensInCacheWrite }),
        },
      ]),
    );
  }

  add(call: ModelCall): void {
    const sum = this.sums.get(call.model) ?? {
      tokensIn: 0,
      tokensOut: 0,
      tokensInCached: 0,
      tokensInCacheWrite: 0,
    };
    for (const count of COUNTS) {
      sum[count] += call[count] ?? 0;
    }
    this.sums.set(call.model, sum);
  }

  private async loadRecord({ n, outcome }: JournalEntry, readBody: ReadBody): Promise<void> {
    if (outcome.kind === "returned") {
      const { value } = await loadOutcome(outcome, readBody);
      this.uncounted.set(n, toModelCall(textToValue(value) as MeteredModelRecord));
    }
  }
}

function toModelCall(record: MeteredModelRecord): ModelCall {
  const { tokensIn, tokensOut, tokensInCached = 0, tokensInCacheWrite = 0 } = record;
  const model = record.requestedModel ?? record.response?.modelId ?? "unknown";
  return { model, tokensIn, tokensOut, tokensInCached, tokensInCacheWrite };
}
