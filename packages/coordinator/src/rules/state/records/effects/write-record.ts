/** The record type of the ledger (ledger/writes.ts). From level 11 on. */
import type { EffectOutcome } from "@triad/protocol";
import type { KeyUse } from "@triad/protocol/internal";
import type { EffectAddress } from "../effect-records.ts";

/** All that has been done under one idempotency key. */
export interface WriteRecord {
  /**
   * While the key may be sent, this is what the ended tries have done with it (key-rule.ts of the
   * protocol). It is never sent again once the write is `undoing` or `undone`, or an operator has
   * `freed` the key.
   */
  readonly state: KeyUse | "undoing" | "undone" | "freed";
  /**
   * The calls that have sent the key or reused the result. The last one has sent it most recently.
   * An address stays if its call gets a new key, so that the other calls can follow it.
   */
  readonly uses: readonly EffectAddress[];
  /** The use that runs the undo, if several calls have relied on the write. */
  readonly undoneIn?: EffectAddress;
  /** The requests that have succeeded in failed tries, such as `POST api.bank.example/refunds`. */
  readonly requests?: readonly string[];
  /** What an operator has found out after the step had already got the call's error. */
  readonly decided?: EffectOutcome;
}
