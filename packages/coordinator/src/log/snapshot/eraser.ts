/**
 * Removes the bytes of deleted temporary chats from this coordinator's folder. A deletion only
 * removes records: the log still has its entries, and the state's file has the old pages. So after a
 * deletion, the eraser cuts the log behind it, and has the state written into a new file.
 *
 * Each coordinator does this for itself. Chunks and copies for snapshots go on their own, within
 * minutes (large-outputs/unreferred.ts, disk/snapshot-images.ts).
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { messageOf } from "@triad/protocol";
import { schedulePass } from "../../passes.ts";
import type { Clock } from "../../ports.ts";

const PASS_MS = 1_000;
/** The tasks of one chat are removed one after the other. This lets one erasure cover them all. */
const SETTLE_MS = 2_000;
/** Rewriting a large state takes at most a tenth of the time. */
const INTERVAL_BY_REWRITE = 10;

export interface EraserOptions {
  readonly dataDir: string;
  readonly clock: Clock;
  /** The shortest time from the beginning of one erasure to the next. */
  readonly intervalMs: number;
  /** The `seq` of the last command that has removed a temporary task. 0 if none has. */
  readonly readLastRemoval: () => number;
  readonly appliedIndex: () => number;
  readonly durableIndex: () => number;
  /** Returns whether the log's files have nothing up to this index any more. It is called until then. */
  readonly dropEntries: (index: number) => boolean;
  readonly rewriteState: () => Promise<void>;
  readonly onErased: (rewriteMs: number) => void;
  readonly onFailed: (problem: string) => void;
}

/** An erasure that has begun. It covers all removals up to `seq`, which are in the log up to `index`. */
interface Erasure {
  readonly seq: number;
  readonly index: number;
  readonly beganAtMs: number;
  rewrite: "due" | "running" | { readonly tookMs: number };
}

export class Eraser {
  private readonly options: EraserOptions;
  /** Has the `seq` of the last erasure, so that a restart does not repeat it. */
  private readonly file: string;
  private erasedSeq: number;
  private erasure: Erasure | undefined;
  private noticedAtMs: number | undefined;
  private nextAtMs = 0;
  private cancel: (() => void) | undefined;

  constructor(options: EraserOptions) {
    this.options = options;
    this.file = `${options.dataDir}/erased.txt`;
    this.erasedSeq = existsSync(this.file) ? Number(readFileSync(this.file, "utf8")) : 0;
  }

  start(): void {
    this.cancel = schedulePass(this.options.clock, PASS_MS, () => {
      this.pass();
      this.start();
    }).cancel;
  }

  stop(): void {
    this.cancel?.();
    this.erasure = undefined;
  }

  /** Call this before and after a snapshot replaces the state. It has the old pages of its sender. */
  startOver(): void {
    rmSync(this.file, { force: true });
    this.erasedSeq = 0;
    this.erasure = undefined;
  }

  private pass(): void {
    const { durableIndex, dropEntries, onErased } = this.options;
    this.erasure ??= this.beginIfDue();
    const { erasure } = this;
    if (erasure === undefined || durableIndex() < erasure.index) {
      return;
    }

    const isLogClean = dropEntries(erasure.index);
    if (erasure.rewrite === "due") {
      void this.rewrite(erasure);
    } else if (erasure.rewrite !== "running" && isLogClean) {
      this.erasure = undefined;
      this.erasedSeq = erasure.seq;
      this.save();
      onErased(erasure.rewrite.tookMs);
    }
  }

  private beginIfDue(): Erasure | undefined {
    const { clock, readLastRemoval, appliedIndex, intervalMs } = this.options;
    const [seq, nowMs] = [readLastRemoval(), clock.monotonicMs()];
    if (seq === this.erasedSeq) {
      return undefined;
    }
    this.noticedAtMs ??= nowMs;
    if (nowMs < Math.max(this.nextAtMs, this.noticedAtMs + SETTLE_MS)) {
      return undefined;
    }
    this.noticedAtMs = undefined;
    this.nextAtMs = nowMs + intervalMs;
    return { seq, index: appliedIndex(), beganAtMs: nowMs, rewrite: "due" };
  }

  private async rewrite(erasure: Erasure): Promise<void> {
    const { clock, rewriteState, onFailed } = this.options;
    const sinceMs = clock.monotonicMs();
    erasure.rewrite = "running";
    try {
      await rewriteState();
      const tookMs = clock.monotonicMs() - sinceMs;
      erasure.rewrite = { tookMs };
      this.nextAtMs = Math.max(this.nextAtMs, erasure.beganAtMs + INTERVAL_BY_REWRITE * tookMs);
    } catch (error) {
      // A stop or a snapshot has ended this erasure on purpose.
      if (this.erasure === erasure) {
        this.erasure = undefined;
        onFailed(messageOf(error));
      }
    }
  }

  /** Without the file, the next start only erases once more. */
  private save(): void {
    try {
      writeFileSync(this.file, String(this.erasedSeq), { mode: 0o600 });
    } catch (error) {
      this.options.onFailed(messageOf(error));
    }
  }
}
