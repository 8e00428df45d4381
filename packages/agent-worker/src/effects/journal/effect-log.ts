/**
 * Writes a step's calls to the cluster's log: the intent before a call, and the outcome after it.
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
import type { EffectCall } from "../effect-call.ts";
import { type JournalRoom, toRefusalError } from "../outcome/effect-outcome.ts";
import type { ReadInput } from "../replay/effect-input.ts";
import { isPinned } from "../compat/unpinned-steps.ts";
import { COMMAND_BYTES } from "../step-command.ts";
import { describeEnclosingTool, enclosingTool } from "./enclosing-tool.ts";
import { recordPaid } from "./paid-call.ts";
import { prepareRequestRecord } from "./recorded-request.ts";

/** A call's number in the log, recorded or new. */
export interface RecordRef {
  readonly n: number;
  readonly name: string;
  readonly inputDigest: string;
}

type ToolRecord = Pick<RecordedEffect, "n" | "hasToolEnd">;

type IntentOrder = Pick<
  EffectIntended,
  "more" | "after" | "asks" | "undo" | "failedTries" | "repeats"
>;

export class EffectLog {
  /** Why nothing more can be recorded. */
  broken: TriadError | undefined;
  /** The cluster has said so with an intent. Other steps may have spent it. */
  isBudgetSpent = false;
  /** This start has sent an intent. */
  hasWritten = false;
  /** Resolves when all outcomes so far are acknowledged. */
  allRecorded: Promise<void> = Promise.resolve();
  /** They are recorded with the next outcome, by their keys. */
  readonly sessions: Map<string, McpSession> = new Map();
  /** By the model's id of a call that has no effect of its own. */
  private readonly lastRecords = new Map<string, ToolRecord>();
  private readonly dispatch: Dispatch;
  private readonly recorder: EffectRecorder;
  private readonly room: JournalRoom;

  constructor(dispatch: Dispatch, recorder: EffectRecorder, room: JournalRoom) {
    this.dispatch = dispatch;
    this.recorder = recorder;
    this.room = room;
  }

  /** Nothing more can be recorded. Returns the first reason. */
  break(error: TriadError): TriadError {
    this.broken ??= error;
    return this.broken;
  }

  propose(
    { n, name, inputDigest }: RecordRef,
    call: EffectCall,
    { sought, shown, draws }: ReadInput,
    more: IntentOrder = {},
  ): Promise<CommandResult> {
    const { task, step, member, fence } = this.dispatch;
    const { kind, approves, onDoubt, question, answer, input: given, order, toolCall } = call;
    const { signal, equality, edit, stop, parent, key } = call;
    this.hasWritten = true;
    const inTool = describeEnclosingTool(call);
    const details = {
      // For a question, the input would only repeat it.
      ...(question === undefined || given !== call.words ? { input: shown() } : {}),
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
      ...more,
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
   * Ids for the task that a call opens, in the caller's space. They depend on the fence: if a
   * replay calls again, it opens another task.
   */
  private mintTaskIds(n: number): { readonly task: string; readonly conversation: string } {
    const { task, fence } = this.dispatch;
    const idOf = (kind: "task" | "conversation"): string =>
      idIn(
        spaceOf(task),
        mintId(kind, () => hash("sha256", `${kind} ${task} ${fence} ${n}`, "buffer")),
      );
    return { task: idOf("task"), conversation: idOf("conversation") };
  }

  /** Returns the outcome as the log keeps it. */
  record(
    n: number,
    outcome: EffectOutcome,
    serviceMs: number,
    more: Partial<EffectDone> = {},
    call?: EffectCall,
  ): EffectOutcome {
    const { task, step, member, fence } = this.dispatch;
    const modelOutput = call?.modelOutput?.record;
    const { kept, bytes, isApart } =
      more.retry === undefined && more.staysOpen !== true
        ? this.room.take(this.room.addModelOutput(outcome, modelOutput), call?.kind === "listing")
        : this.room.takeTemporarily(outcome);
    const sent = prepareRequestRecord(call?.request?.());
    const sessions = [...this.sessions.values()].slice(-MCP_SESSIONS_MAX);
    this.sessions.clear();
    const beside = {
      ...(sent && { request: sent.request }),
      ...(sessions.length > 0 && { sessions }),
    };
    const done = { task, step, member, fence, n, outcome: kept, serviceMs, ...more, ...beside };
    const recorded = this.recorder
      .record(
        { type: "EffectDone", ...done },
        COMMAND_BYTES +
          bytes +
          (sent?.bytes ?? 0) +
          JSON.stringify(sessions).length +
          utf8Length(more.stack ?? ""),
        isApart,
      )
      .then((result) => {
        if (result.outcome === "refused") this.broken ??= toRefusalError(result);
        const { usage, fallback: model } = more;
        if (usage !== undefined && result.outcome !== "ok" && result.outcome !== "duplicate")
          recordPaid(this.dispatch, this.recorder, { usage, model, effect: n });
      });
    this.allRecorded = this.allRecorded.then(() => recorded);
    return kept;
  }

  /** This start has reached a record. It may be the last one of a tool's call. */
  noteRecord(record: ToolRecord, call: EffectCall): void {
    const isOfTool = describeEnclosingTool(call) !== undefined;
    const toolCall = isOfTool ? enclosingTool.getStore()?.toolCallId : call.toolCall;
    if (toolCall === undefined || call.parent !== undefined) return;
    if (call.kind === "tool") this.lastRecords.delete(toolCall);
    else if (record.n > (this.lastRecords.get(toolCall)?.n ?? 0))
      this.lastRecords.set(toolCall, record);
  }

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
