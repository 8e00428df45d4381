/** Sends a step's effects to the leader through the main thread. */
import type { CommandResult, EffectIntended } from "@triad/protocol";
import { JOINED_RESULT_LEVEL, joinResult, replyToResult } from "@triad/protocol/internal";
import type { EffectCommand, EffectRecorder } from "../../ports.ts";
import type { FrameChannel, FromThread, ToThread } from "./frames.ts";

type Resolve = (result: CommandResult) => void;

export class PortRecorder implements EffectRecorder {
  /** The cluster's feature level, as the latest dispatch has it. */
  level = 0;
  private readonly channel: FrameChannel<FromThread, ToThread>;
  private readonly pending = new Map<string, Resolve>();
  private readonly flushText: (fence: number) => void;

  /** @param flushText sends the live text that the step has held back */
  constructor(channel: FrameChannel<FromThread, ToThread>, flushText: (fence: number) => void) {
    this.channel = channel;
    this.flushText = flushText;
  }

  record(command: EffectCommand, bytes: number, isLarge = false): Promise<CommandResult> {
    return new Promise((resolve) => {
      this.pending.set(getEffectKey(command), resolve);
      this.flushText(command.fence);
      const frame = { kind: "record", command, bytes, isLarge } as const;
      if (command.type !== "EffectIntended") this.channel.send(frame);
      else if (!this.channel.joinLast((last) => this.join(last, command, bytes, resolve)))
        this.channel.sendWork(frame);
    });
  }

  /** Makes one frame of a call's result and the next intent, if they fit. */
  private join(
    last: FromThread,
    intent: EffectIntended,
    bytes: number,
    resolveIntent: Resolve,
  ): FromThread | undefined {
    if (this.level < JOINED_RESULT_LEVEL || last.kind !== "record" || last.isLarge)
      return undefined;
    const command = last.command.type === "EffectDone" && joinResult(last.command, intent);
    if (!command) return undefined;

    const doneKey = getEffectKey(last.command);
    const resolveDone = this.pending.get(doneKey);
    this.pending.delete(doneKey);
    this.pending.set(getEffectKey(intent), (reply) => {
      resolveDone?.(replyToResult(reply));
      resolveIntent(reply);
    });
    return { kind: "record", command, bytes: last.bytes + bytes, isLarge: false };
  }

  resolve(frame: Extract<ToThread, { kind: "recorded" }>): void {
    const effectKey = getEffectKey(frame);
    this.pending.get(effectKey)?.(frame.result);
    this.pending.delete(effectKey);
  }
}

function getEffectKey({ type, fence, n }: Pick<EffectCommand, "type" | "fence" | "n">): string {
  return `${type} ${fence} ${n}`;
}
