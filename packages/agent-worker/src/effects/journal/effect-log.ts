/**
 * Writes a step's calls to the cluster's log: the intent before a call, and the outcome after it.
 * Writing an outcome is not awaited. Whatever depends on it awaits `allRecorded`.
 */

import { hash } from "node:crypto";
import {
  type CommandResult,
  type Dispatch,
  type EffectDone,
  type EffectIntended,
  type EffectOutcome,
  idIn,
  limits,
  MCP_SESSIONS_MAX,
  type McpSession,
  mintId,
  type StoredBody,
  spaceOf,
  TriadError,
  utf8Length,
} from "@triad/protocol";
import { COMMAND_BYTES } from "../../command-bytes.ts";
import type { RecordedEffect } from "../../core/index.ts";
import type { EffectCall, Invoke } from "../call.ts";
import { describeEnclosingTool, enclosingTool } from "../enclosing-tool.ts";
import { hashJson, type ReadInput, serializeInput } from "../input/call-input.ts";
import type { CallWithPolicy } from "../policy.ts";
import { isTemporary } from "../stored.ts";
import { JournalBudget, toRefusalError } from "./effect-outcome.ts";
import { recordPaid } from "./paid-call.ts";
import type { JournalPorts } from "./ports.ts";
import { prepareRequestRecord } from "./recorded-request.ts";

/** Identifies the record of a call, whether it is in the log already or about to be written. */
export interface RecordRef {
  readonly n: number;
  readonly name: string;
  readonly inputDigest: string;
}

/** A call on its way through the journal. */
export interface PendingCall extends CallWithPolicy {
  readonly input: ReadInput;
  readonly invoke: Invoke;
  /** For a call inside a recorded tool: the number of that tool's record. */
  readonly parent?: number | undefined;
  /** The number of the failed effect that the step repeats with this one. */
  readonly repeats?: number | undefined;
  /** Set if the call is not made, and a person is asked this instead. */
  readonly question?: string;
}

/** Triad's own notes and questions need no policy. */
type LoggedCall = Pick<PendingCall, "call" | "input"> & Partial<PendingCall>;

export interface Intent {
  readonly ref: RecordRef;
  readonly pending: PendingCall;
  /** The `seq` of the last result that the code had when it made the call. Default: the latest. */
  readonly after?: number;
  /** The step's other branches continue, so the cluster must not suspend the step yet. */
  readonly keepsRunning: boolean;
  /** A person must decide before the call is repeated. */
  readonly asksFirst?: boolean;
  /** The call is expected to write without its idempotency key. */
  readonly isKeyless?: boolean | undefined;
  /** Links the intent to the earlier tries of this call, or to the failed call that it repeats. */
  readonly earlier?: Pick<EffectIntended, "failedTries" | "repeats"> | undefined;
}

type LogPorts = Pick<JournalPorts, "recorder" | "readBody">;
type ToolRecord = Pick<RecordedEffect, "n" | "hasToolEnd">;

type IntentOrder = Partial<EffectIntended>;

export class EffectLog {
  /**
   * Set once nothing more can be recorded, for example because the cluster has rejected a command.
   */
  broken: TriadError | undefined;
  /**
   * The cluster has replied to an intent that the task's budget is used up, perhaps by other steps.
   */
  isBudgetSpent = false;
  /** This run has sent an intent. */
  hasWritten = false;
  /** Resolves when all outcomes so far are acknowledged. */
  allRecorded: Promise<void> = Promise.resolve();
  /** The MCP sessions to record with the next outcome, by their keys. */
  readonly sessions: Map<string, McpSession> = new Map();
  /** The last record inside each tool with `effect: false`, by the model's id for the tool call. */
  private readonly lastRecords = new Map<string, ToolRecord>();
  /** The numbers of all records inside each of these tools, including those of nested tools. */
  private readonly innerRecords = new Map<string, Set<number>>();
  private readonly dispatch: Dispatch;
  private readonly ports: LogPorts;
  private readonly budget: JournalBudget;

  constructor(dispatch: Dispatch, ports: LogPorts) {
    this.dispatch = dispatch;
    this.ports = ports;
    this.budget = new JournalBudget(dispatch.effects ?? []);
  }

  /** Marks the log as broken. Returns the first error with which that was done. */
  break(error: TriadError): TriadError {
    this.broken ??= error;
    return this.broken;
  }

  /** A stored result that can't be loaded breaks the journal, so the code can't take it for a failed call. */
  async loadBody(body: StoredBody): Promise<string> {
    try {
      return await this.ports.readBody(body);
    } catch (error) {
      throw this.break(
        error instanceof TriadError
          ? error
          : new TriadError("TRIAD_BODY_UNAVAILABLE", String(error)),
      );
    }
  }

  /** @param asks the step's open questions, if this intent can suspend it */
  proposeCall(intent: Intent & { after: number }, asks: readonly number[]): Promise<CommandResult> {
    const { ref, pending, after, keepsRunning, asksFirst, isKeyless, earlier } = intent;
    const { call, policy, question } = pending;
    // The undos of different steps have equal inputs, and must not block each other.
    const blocks = policy.onUnknown.blocksEqualCalls && !question && !this.dispatch.undoes;
    return this.propose(ref, pending, {
      after,
      asks,
      // The note with which `once` looks for an equal call has an undo only if the cluster gives it one.
      ...(policy.undo !== undefined && call.kind !== "note" && { undo: true }),
      ...(keepsRunning && { more: true }),
      ...(blocks && { askDigest: digestAskCall(call) }),
      ...(isComparedInEnsemble(this.dispatch, pending) && {
        equality: { digest: digestAskCall(call) },
      }),
      ...(asksFirst && { onDoubt: "ask" }),
      ...(isKeyless && { isKeyless }),
      ...earlier,
    });
  }

  /** Sends the intent of a running call again, with more details. Its outcome is sent after it. */
  repeatIntent(intent: Intent & { after: number }): void {
    const recorded = this.proposeCall(intent, []).then((result) => {
      if (result.outcome === "refused") this.break(toRefusalError(result));
    });
    this.allRecorded = this.allRecorded.then(() => recorded);
  }

  /** Nothing is awaited here, because the next call waits until both commands are in the log. */
  recordNote(ref: RecordRef, note: LoggedCall, outcome: EffectOutcome): void {
    void this.propose(ref, note);
    this.record(ref.n, outcome, 0);
  }

  /** Sends an intent, and resolves with the cluster's reply. */
  propose(
    { n, name, inputDigest }: RecordRef,
    logged: LoggedCall,
    extraFields: IntentOrder = {},
  ): Promise<CommandResult> {
    const { task, step, member, fence, unpinned } = this.dispatch;
    const { call, policy, parent, input } = logged;
    const { kind } = call;
    const { sought, draws } = input;
    const question = logged.question ?? ("question" in call ? call.question : undefined);
    const onDoubt = question === undefined ? (policy?.onUnknown.onDoubt ?? "sameKey") : "ask";
    const inTool = findEnclosingTool(logged);
    const key = call.kind === "tool" ? call.key : undefined;
    const toolCall = readToolCall(call)?.slice(0, limits.KEY_LENGTH_MAX);
    // For a question, the input would only repeat it.
    const isShown =
      question === undefined || call.input !== ("words" in call ? call.words : undefined);
    this.hasWritten = true;
    const details = {
      ...(isShown && { input: input.shown() }),
      ...(question !== undefined && { question }),
      ...describeVariant(call),
      ...(draws && { draws }),
      ...(inTool && { inTool }),
      ...(parent !== undefined && { parent }),
      ...(key !== undefined && { key }),
      ...extraFields,
      ...(n === 1 && !unpinned && { pinned: true as const }),
      ...(policy?.access === "read" && !unpinned && { readOnly: true as const }),
      ...(toolCall !== undefined && { toolCall }),
      ...(call.kind === "agent" && { call: { ...call.order, ...this.mintTaskIds(n) }, assign: [] }),
    };
    return this.ports.recorder.record(
      {
        type: "EffectIntended",
        task,
        step,
        member,
        fence,
        n,
        name,
        kind,
        inputDigest,
        onDoubt,
        like: sought.like,
        ...details,
      },
      COMMAND_BYTES + utf8Length(JSON.stringify(details)),
    );
  }

  /**
   * Creates the ids for a subagent's task, in the caller's tenant. They depend on the fence, so a
   * later run that repeats the call opens another task.
   */
  private mintTaskIds(n: number): { readonly task: string; readonly conversation: string } {
    const { task, fence } = this.dispatch;
    const deriveId = (kind: "task" | "conversation"): string =>
      idIn(
        spaceOf(task),
        mintId(kind, () => hash("sha256", `${kind} ${task} ${fence} ${n}`, "buffer")),
      );
    return { task: deriveId("task"), conversation: deriveId("conversation") };
  }

  /**
   * Sends the outcome of a call. Returns it as the log stores it, where an error may be shortened.
   */
  record(
    n: number,
    outcome: EffectOutcome,
    serviceMs: number,
    extraFields: Partial<EffectDone> = {},
    call?: EffectCall,
  ): EffectOutcome {
    const { task, step, member, fence } = this.dispatch;
    const modelOutput = call?.kind === "tool" ? call.modelOutput?.record : undefined;
    const {
      kept: storedOutcome,
      bytes,
      isLarge,
    } = outcome.kind === "threw" && isTemporary(extraFields)
      ? this.budget.takeTemporarily(outcome)
      : this.budget.take(
          this.budget.addModelOutput(outcome, modelOutput),
          call?.kind === "listing",
        );
    const sent = call?.kind === "model" ? call.request?.readSent?.() : undefined;
    const requestRecord = sent && prepareRequestRecord(sent);
    const sessions = [...this.sessions.values()].slice(-MCP_SESSIONS_MAX);
    this.sessions.clear();
    const attachments = {
      ...(requestRecord && { request: requestRecord.request }),
      ...(sessions.length > 0 && { sessions }),
    };
    const done = {
      task,
      step,
      member,
      fence,
      n,
      outcome: storedOutcome,
      serviceMs,
      ...extraFields,
      ...attachments,
    };
    const recorded = this.ports.recorder
      .record(
        { type: "EffectDone", ...done },
        COMMAND_BYTES +
          bytes +
          (requestRecord?.bytes ?? 0) +
          JSON.stringify(sessions).length +
          utf8Length(extraFields.stack ?? ""),
        isLarge,
      )
      .then((result) => {
        if (result.outcome === "refused") this.broken ??= toRefusalError(result);
        const { usage, fallback: model } = extraFields;
        // The model's response was billed, so its cost is reported even if the outcome was not
        // accepted.
        if (usage !== undefined && result.outcome !== "ok" && result.outcome !== "duplicate")
          recordPaid(this.dispatch, this.ports.recorder, { usage, model, effect: n });
      });
    this.allRecorded = this.allRecorded.then(() => recorded);
    return storedOutcome;
  }

  /**
   * Tells a call its record. Also remembers the records inside a tool with `effect: false`, for
   * `recordToolEnd`.
   */
  noteRecord(record: ToolRecord, pending: PendingCall): void {
    const { call, parent } = pending;
    if ("hooks" in call) call.hooks?.onRecord?.(record.n);
    const outerCall = enclosingTool.getStore()?.toolCallId;
    if (outerCall !== undefined)
      this.innerRecords.set(
        outerCall,
        (this.innerRecords.get(outerCall) ?? new Set()).add(record.n),
      );
    const toolCall = findEnclosingTool(pending) === undefined ? readToolCall(call) : outerCall;
    if (toolCall === undefined || parent !== undefined) return;
    if (call.kind === "tool") this.lastRecords.delete(toolCall);
    else if (record.n > (this.lastRecords.get(toolCall)?.n ?? 0))
      this.lastRecords.set(toolCall, record);
  }

  /**
   * Records the end of a tool with `effect: false`, by attaching it to the last record inside that
   * tool.
   */
  recordToolEnd(
    toolCall: string,
    readOutcome: () => EffectOutcome,
    factNames: readonly string[],
  ): void {
    const { task, step, member, fence } = this.dispatch;
    const last = this.lastRecords.get(toolCall);
    const effects = [...(this.innerRecords.get(toolCall) ?? [])];
    this.lastRecords.delete(toolCall);
    this.innerRecords.delete(toolCall);
    if (last === undefined || last.hasToolEnd) return;
    const end = {
      outcome: readOutcome(),
      ...(factNames.length > 0 && { changedFacts: { names: factNames, effects } }),
    };
    const recorded = this.ports.recorder
      .record(
        { type: "ToolEnded", task, step, member, fence, n: last.n, ...end },
        COMMAND_BYTES + utf8Length(JSON.stringify(end)),
      )
      .then((result) => {
        if (result.outcome === "refused") this.break(toRefusalError(result));
      });
    this.allRecorded = this.allRecorded.then(() => recorded);
  }
}

const readToolCall = (call: EffectCall): string | undefined =>
  "toolCall" in call ? call.toolCall : undefined;

function findEnclosingTool({ call, parent }: LoggedCall): EffectIntended["inTool"] {
  const tool = enclosingTool.getStore();
  return tool && parent === undefined ? describeEnclosingTool(tool, call) : undefined;
}

/** The fields of an intent that only some kinds of calls have. */
function describeVariant(call: EffectCall): Partial<EffectIntended> {
  if (call.kind === "sleep") {
    const { answer, signal } = call;
    return { ...(answer && { answer }), ...(signal && { signal }) };
  }
  if ("question" in call) {
    const { answer, approves, equality, stop } = call;
    return {
      ...(answer && { answer }),
      ...(approves && { approves }),
      ...(equality && { equality }),
      ...(stop && { stop }),
    };
  }
  if ("reuses" in call && call.reuses) return { equality: { digest: call.reuses.digest } };
  const { answer, equality, edit } = ("rules" in call && call.rules) || {};
  return { ...(answer && { answer }), ...(equality && { equality }), ...(edit && { edit }) };
}

/**
 * Equal effects of an ensemble's members count as one write if they take their key or have "ask".
 * Any other effect may do something else in each agent, such as asking that agent's own model.
 */
function isComparedInEnsemble(
  { ensemble, called }: Dispatch,
  { call, policy }: PendingCall,
): boolean {
  if (!(ensemble || called) || call.kind !== "effect" || call.rules || call.undoes) return false;
  return policy.access === "atMostOnce" || (policy.access === "write" && call.takesKey === true);
}

/** The digest by which the cluster finds equal calls. It is the same in each tool and each agent. */
function digestAskCall({ kind, name, input, id }: EffectCall): string {
  // A tool's `id` may differ for each call of the model.
  const authorsId = kind === "effect" ? id : undefined;
  return hashJson([name, authorsId ?? null, serializeInput(name, input).value]);
}
