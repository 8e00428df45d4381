/**
 * The journal of a step in a test. It runs the test's mocks in place of the step's own functions,
 * and notes the calls.
 */

import { isDeepStrictEqual } from "node:util";
import { type Dispatch, TOOL_PREFIX } from "@triad/protocol";
import type { ToolCallContext } from "../authoring/tool-options.ts";
import type { EffectCall, Invoke, Undo } from "../effects/call.ts";
import { type Caller, EffectJournal } from "../effects/journal/effect-journal.ts";
import type { JournalPorts, StepJournal } from "../effects/journal/ports.ts";
import { never } from "../effects/order/phase.ts";
import { getCallKind } from "../effects/policy.ts";
import { findToolQuestion } from "../tools/tool-question.ts";
import { type Mocks, UNDO } from "./mocks.ts";
import { replaceUndo } from "./replace-undo.ts";
import type { EffectRun, ToolRun } from "./step-run.ts";

type Writable<T> = { -readonly [K in keyof T]: T[K] };

export interface JournalWatch {
  readonly mocks: Mocks;
  readonly effects: EffectRun[];
  readonly toolCalls: ToolRun[];
  /** The calls with `effect: false` that the starts of this attempt have made. */
  readonly unrecorded: ToolRun[];
  /** The tools with which the agent calls other agents. Their mocks are in the option `calls`. */
  readonly agentTools: readonly string[];
  /** The results of `turn.patched` that the test has set. */
  readonly patched: ReadonlyMap<string, boolean>;
  /** Stops the test. */
  fail(error: unknown): void;
}

export class WatchedJournal extends EffectJournal {
  private readonly agent: string;
  private readonly watch: JournalWatch;
  /** The `effect: false` calls of earlier starts that this start has not reached yet. */
  private readonly replayed: ToolRun[];

  constructor(dispatch: Dispatch, ports: JournalPorts, watch: JournalWatch) {
    super(dispatch, ports);
    this.agent = dispatch.agent;
    this.watch = watch;
    this.replayed = [...watch.unrecorded];
  }

  override run(call: EffectCall, invoke: Invoke, caller?: Caller): Promise<unknown> {
    const { name, input } = call;
    const kind = getCallKind(call);
    // An undo needs no mock here, because its function was replaced when the step's code reached
    // the call.
    if (
      caller === "undo" ||
      "question" in call ||
      "order" in call ||
      kind.work === "model" ||
      typeof name !== "string"
    )
      return super.run(call, invoke, caller);
    // The mock of a remote agent replaces the whole agent, and not its single effects.
    if (call.kind === "message" || call.kind === "poll") return super.run(call, invoke);
    const { mocks } = this.watch;
    mocks.use(name);
    // "deed" is the work of a tool or a `turn.effect`. Only such calls fall back to the mock `*`.
    const isAction = kind.work === "deed";
    const mock = isAction ? mocks.ofAction(name) : mocks.named(name);
    const wrapUndo = (undo: Undo): Undo => this.wrapUndo(name, undo, mock !== undefined);
    const watched = isAction ? replaceUndo(call, wrapUndo) : call;
    if (kind.operation === "execute_tool") return super.run(watched, invoke);
    const effectRun: Writable<EffectRun> = {
      name,
      input,
      key: undefined,
      result: undefined,
      error: undefined,
    };
    if (call.kind === "effect") this.watch.effects.push(effectRun);
    const replaced: Invoke = (key) => {
      effectRun.key = key;
      if (mock !== undefined) return mock(input, key);
      return isAction ? this.runUnmocked(name, "effect", () => invoke(key)) : invoke(key);
    };
    return captureOutcome(super.run(watched, replaced), effectRun);
  }

  override aroundTool(
    ...[tool, options, execute]: Parameters<NonNullable<StepJournal["aroundTool"]>>
  ): unknown {
    const { input } = tool;
    const name = TOOL_PREFIX + tool.name;
    if (this.watch.agentTools.includes(tool.name) && this.watch.mocks.named(name) === undefined)
      return execute();
    const mock = this.watch.mocks.ofAction(name);
    const isUnrecorded = tool.tool.effect === false;
    // A replay runs such a tool again, but it is still one call.
    const at = isUnrecorded
      ? this.replayed.findIndex(
          (one) => one.name === tool.name && isDeepStrictEqual(one.input, input),
        )
      : -1;
    const [earlier] = at === -1 ? [] : this.replayed.splice(at, 1);
    const toolRun: Writable<ToolRun> = earlier ?? {
      agent: this.agent,
      name: tool.name,
      input,
      result: undefined,
      error: undefined,
    };
    const call = async (): Promise<unknown> => {
      if (earlier === undefined) this.watch.toolCalls.push(toolRun);
      if (earlier === undefined && isUnrecorded) this.watch.unrecorded.push(toolRun);
      return mock === undefined ? execute() : mock(input, options.key, options as ToolCallContext);
    };
    const run = (): Promise<unknown> => captureOutcome(call(), toolRun);
    return mock === undefined
      ? this.runUnmocked(name, isUnrecorded ? "unrecorded tool" : "tool", run)
      : run();
  }

  protected override decidePatch(name: string): boolean {
    return this.watch.patched.get(name) ?? super.decidePatch(name);
  }

  /** Replaces a call's `undo`. The real function never undoes what a mock has done. */
  private wrapUndo(name: string, undo: Undo, isReplaced: boolean): Undo {
    const { mocks } = this.watch;
    return (result, key) => {
      if (findToolQuestion(result) !== undefined) return undefined;
      const mock = mocks.named(UNDO + name);
      if (mock !== undefined) return mock(result, key);
      return isReplaced
        ? undefined
        : this.runUnmocked(UNDO + name, "effect", () => undo(result, key));
    };
  }

  /** Runs the real code, or stops the test if a misspelt mock seems meant for this call. */
  private runUnmocked(
    name: string,
    callKind: Parameters<Mocks["objection"]>[1],
    call: () => unknown,
  ): unknown {
    const mockNameError = this.watch.mocks.objection(name, callKind);
    if (mockNameError === undefined) return call();
    this.watch.fail(mockNameError);
    return never();
  }
}

function captureOutcome(
  promise: Promise<unknown>,
  target: { result: unknown; error: unknown },
): Promise<unknown> {
  // The caller gets the same promise, and with it the error.
  promise.then(
    (result) => Object.assign(target, { result, error: undefined }),
    (error: unknown) => Object.assign(target, { result: undefined, error }),
  );
  return promise;
}
