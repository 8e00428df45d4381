/**
 * Streams what a step shows while it runs: its text, its model's reasoning, the progress of its
 * tools, and data for the chat UI.
 */
import {
  type Dispatch,
  type LivePart,
  type RecordedData,
  type ShownData,
  TriadError,
} from "@triad/protocol";
import type { Logger } from "pino";
import type { AgentDefinition } from "../authoring/define.ts";
import { isForCaller } from "../authoring/guardrails.ts";
import type { ShowOptions } from "../authoring/show-options.ts";
import type { EffectJournal } from "../effects/journal/effect-journal.ts";
import type { LiveChannel } from "../ports.ts";
import { sha256 } from "../sha256.ts";
import { asJson } from "../tools/json-value.ts";
import { EmittedParts, EmittedText } from "./emitted-text.ts";

interface Ports {
  readonly dispatch: Dispatch;
  readonly definition: AgentDefinition;
  isOver(): boolean;
  effects(): EffectJournal;
  log(): Logger;
  /**
   * @param mayJoin whether the piece may wait a moment, to be sent together with the next pieces
   */
  send(text: string, event: LiveChannel, mayJoin: boolean): void;
}

/** Whether nothing is streamed, because a guardrail must see the answer before the user does. */
export const holdsText = ({ holdsText }: AgentDefinition, dispatch: Dispatch): boolean =>
  holdsText === true && !isForCaller(dispatch);

/**
 * The chat UI gets data as the part `data-NAME`. These names are reserved for Triad's own parts.
 */
const RESERVED_NAMES = ["file", "agent"];

export class LiveOutput {
  private readonly ports: Ports;
  private readonly emitted: Partial<Record<LiveChannel, EmittedText | EmittedParts>> = {};
  private text = "";

  constructor(ports: Ports) {
    this.ports = ports;
  }

  emit(delta: string, event: LiveChannel = "delta", mayJoin = true): void {
    const { definition, dispatch, isOver, log, send } = this.ports;
    if (isOver() || (event !== "parts" && holdsText(definition, dispatch))) return;
    this.emitted[event] ??= event === "parts" ? new EmittedParts() : new EmittedText();
    const text = this.emitted[event].take(delta, log);
    if (event === "delta") this.text += text;
    if (text !== "") send(text, event, mayJoin);
  }

  /**
   * Readers discard the text with each start of a step. So a step that resumes from memory
   * (kept-steps.ts) sends its text again, as a replay does.
   */
  repeatText(): void {
    if (this.text !== "") this.ports.send(this.text, "delta", false);
  }

  part(part: LivePart): void {
    this.emit(`${JSON.stringify(part)}\n`, "parts", false);
  }

  /**
   * Implements `turn.show`: sends data to the chat UI, and records it unless it is transient.
   * @throws TriadError TRIAD_STEP_INVALID
   */
  show(name: string, data: unknown, { id, transient }: ShowOptions): void {
    if (typeof name !== "string" || !/^[\w.-]{1,64}$/.test(name) || RESERVED_NAMES.includes(name))
      throw invalid(
        'the name must have 1 to 64 letters, digits, "_", "." or "-", and can\'t be "file" or "agent"',
      );
    if (id !== undefined && typeof id !== "string") throw invalid("`id` must be a text");
    const payload: ShownData = {
      name,
      data: asJson(data),
      ...(id === undefined ? {} : { key: id }),
    };
    if (transient === true) this.part({ type: "data", ...payload });
    else {
      // The record's id is a digest of its content, so a replay shows nothing twice.
      const digest = sha256(Buffer.from(JSON.stringify(payload)));
      this.ports.effects().note("turn.show", (after): RecordedData => ({ ...payload, after }), {
        kind: "data",
        id: digest,
      });
    }
  }
}

const invalid = (message: string): TriadError =>
  new TriadError("TRIAD_STEP_INVALID", `turn.show: ${message}`);
