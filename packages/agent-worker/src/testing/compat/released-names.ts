/** The names under which earlier releases have exported types of the test kit. */
import type { EffectMock, MockOptions, TranscriptMessage } from "../step-run.ts";

/** @deprecated Use `EffectMock`. */
export type EffectStandIn = EffectMock;

/** @deprecated Use `MockOptions`. */
export interface StandIns extends MockOptions {}

/** @deprecated Use `TranscriptMessage`. */
export interface SaidBefore extends TranscriptMessage {}
