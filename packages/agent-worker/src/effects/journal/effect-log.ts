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
  spaceOf,
  type TriadError,
  utf8Length,
} from "@triad/protocol";
import type { RecordedEffect } from "../../core/index.ts";
import type { EffectRecorder } from "../../ports.ts";
import { isPinned } from "../compat/unpinned-steps.ts";
import type { EffectCall } from "../effect-call.ts";
import { type JournalBudget, toRefusalError } from "../outcome/effect-outcome.ts";
import type { ReadInput } from "../replay/effect-input.ts";
import { COMMAND_BYTES } from "../step-command.ts";
import { describeEnclosingTool, enclosingTool } from "./enclosing-tool.ts";
import { recordPaid } from "./paid-call.ts";
import { prepareRequestRecord } from "./recorded-request.ts";

/** Identifies the record of a call, whether it is in the log already or about to be written. */
export interface RecordRef {
  readonly n: number;
  readonly name: string;
  readonly inputDigest: string;
}

type ToolRecord = Pick<RecordedEffect, "n" | "hasToolEnd">;

type IntentOrder = Pick<
  EffectIntended,
  "more" | "after" | "asks" | "undo" | "failedTries" | "repeats" | "askDigest"
>;

export class EffectLog {
  /**
   * Set once nothing more can be recorded, for example because the cluster has rejected a command.
   */
  broken: TriadError | undefined;
  /**
   * The cluster has replied to an intent that the task's budget is used up, perhaps by other steps.
   */
  isBudgetSpent = false;
  /** This start has sent an intent. */
  hasWritten = false;
  /** Resolves when all outcomes so far are acknowledged. */
  allRecorded: Promise<void> = Promise.resolve();
  /** The MCP sessions to record with the next outcome, by their keys. */
  readonly sessions: Map<string, McpSession> = new Map();
  /** The last record inside each tool with `effect: false`, by the model's id for the tool call. */
  private readonly lastRecords = new Map<string, ToolRecord>();
  private readonly dispatch: Dispatch;
  private readonly recorder: EffectRecorder;
  private readonly budget: JournalBudget;

  constructor(dispatch: Dispatch, recorder: EffectRecorder, budget: JournalBudget) {
    this.dispatch = dispatch;
    this.recorder = recorder;
    this.budget = budget;
  }

  /** Marks the log as broken. Returns the first error with which that was done. */
  break(error: TriadError): TriadError {
    this.broken ??= error;
    return this.broken;
  }

  /** Sends the intent to make a call, and resolves with the cluster's reply. */
  propose(
    { n, name, inputDigest }: RecordRef,
    call: EffectCall,
    { sought, shown: previewInput, draws }: ReadInput,
    extraFields: IntentOrder = {},
  ): Promise<CommandResult> {
    const { task, step, member, fence } = this.dispatch;
    const { kind, approves, onDoubt, question, answer, input: rawInput, order, toolCall } = call;
    const { signal, equality, edit, stop, parent, key } = call;
    this.hasWritten = true;
    const inTool = describeEnclosingTool(call);
    const details = {
      // For a question, the input would only repeat it.
      ...(question === undefined || rawInput !== call.words ? { input: previewInput() } : {}),
      ...(question === undefined ? {} : { question }),
      ...(answer === undefined ? {} : { answer }),
      ...(approves === undefined ? {} : { approves }),
      ...(equality && { equality }),
      ...(edit && { edit }),
      ...(signal && { signal }),
      ...(stop && { stop }),
      ...(draws && { draws }),
      ...(inTool && { inTool }),
      ...(parent !== undefined && { parent }),
      ...(key !== undefined && { key }),
      ...extraFields,
      ...(n === 1 && isPinned(this.dispatch) ? { pinned: true as const } : {}),
      ...(call.readOnly === true && isPinned(this.dispatch) ? { readOnly: true as const } : {}),
      ...(toolCall === undefined ? {} : { toolCall: toolCall.slice(0, limits.KEY_LENGTH_MAX) }),
      ...(order === undefined ? {} : { call: { ...order, ...this.mintTaskIds(n) }, assign: [] }),
    };
    return this.recorder.record(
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
   * later start that repeats the call opens another task.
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
    const modelOutput = call?.modelOutput?.record;
    const {
      kept: storedOutcome,
      bytes,
      isLarge,
    } = extraFields.retry === undefined && extraFields.staysOpen !== true
      ? this.budget.take(this.budget.addModelOutput(outcome, modelOutput), call?.kind === "listing")
      : this.budget.takeTemporarily(outcome);
    const requestRecord = prepareRequestRecord(call?.request?.());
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
    const recorded = this.recorder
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
          recordPaid(this.dispatch, this.recorder, { usage, model, effect: n });
      });
    this.allRecorded = this.allRecorded.then(() => recorded);
    return storedOutcome;
  }

  /**
   * Tells a call its record. Also remembers the last record inside a tool with `effect: false`, for
   * `recordToolEnd`.
   */
  noteRecord(record: ToolRecord, call: EffectCall): void {
    call.onRecord?.(record.n);
    const isOfTool = describeEnclosingTool(call) !== undefined;
    const toolCall = isOfTool ? enclosingTool.getStore()?.toolCallId : call.toolCall;
    if (toolCall === undefined || call.parent !== undefined) return;
    if (call.kind === "tool") this.lastRecords.delete(toolCall);
    else if (record.n > (this.lastRecords.get(toolCall)?.n ?? 0))
      this.lastRecords.set(toolCall, record);
  }

  /**
   * Records the end of a tool with `effect: false`, by attaching it to the last record inside that
   * tool.
   */
  recordToolEnd(toolCall: string, readOutcome: () => EffectOutcome): void {
    const { task, step, member, fence } = this.dispatch;
    const last = this.lastRecords.get(toolCall);
    this.lastRecords.delete(toolCall);
    if (last === undefined || last.hasToolEnd) return;
    const outcome = readOutcome();
    const recorded = this.recorder
      .record(
        { type: "ToolEnded", task, step, member, fence, n: last.n, outcome },
        COMMAND_BYTES + utf8Length(JSON.stringify(outcome)),
      )
      .then((result) => {
        if (result.outcome === "refused") this.broken ??= toRefusalError(result);
      });
    this.allRecorded = this.allRecorded.then(() => recorded);
  }
}
