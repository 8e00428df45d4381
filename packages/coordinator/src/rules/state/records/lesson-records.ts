/**
 * The vectors of texts that were right for an agent, and of those that were wrong:
 * int8[MEANING_DIM], oldest first. From level 2 on.
 */
export interface LessonsRecord {
  readonly fits: readonly Uint8Array[];
  readonly misfits: readonly Uint8Array[];
}
