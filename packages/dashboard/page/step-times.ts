/** Calculates how long a step took, and orders what it did. Pure. */
import {
  type AttemptView,
  begunAt,
  type EffectView,
  effectKind,
  type OpenStepView,
  type StepDetailView,
} from "@triad/protocol/words";

export type ShownStep = StepDetailView | OpenStepView;

export const isCommitted = (step: ShownStep): step is StepDetailView => "routing" in step;

/** The step's task was cancelled during the step. It may still be undoing its work. */
export const isCancelled = (step: ShownStep): boolean =>
  !isCommitted(step) && (step.undoing === "cancelled" || step.error?.code === "TRIAD_CANCELLED");

/** An outside call, a question or a failed attempt. */
export type StepAction = {
  readonly key: string;
  readonly from: number;
  readonly to: number | undefined;
} & ({ readonly effect: EffectView } | { readonly attempt: AttemptView });

export interface StepTimes {
  /** In the order in which they began. A failed attempt is placed at its end. */
  readonly actions: readonly StepAction[];
  /** The step's first start; NaN if it has not started. */
  readonly from: number;
  /** The step's end; undefined while it is open. */
  readonly to: number | undefined;
  /** The part of the time that was spent waiting for people. */
  readonly waitedMs: number;
}

const timeOf = (at: string | undefined): number | undefined =>
  at === undefined ? undefined : Date.parse(at);

export function timesOf(step: ShownStep): StepTimes {
  const { effects = [], failedAttempts = [] } = step;
  const from = begunAt(step);
  const ends = failedAttempts.map(({ endedAt }) => Date.parse(endedAt));
  const to = isCommitted(step)
    ? Date.parse(step.finishedAt)
    : step.outcome === "failed" && ends.length > 0
      ? Math.max(...ends)
      : undefined;
  const actions: StepAction[] = [
    ...effects.map((effect): StepAction => {
      // Effects that the first release recorded have no times.
      return {
        key: `${effect.inCheck ?? effect.member}/${effect.n}`,
        from: timeOf(effect.startedAt) ?? from,
        to: timeOf(effect.endedAt),
        effect,
      };
    }),
    ...failedAttempts.map((attempt): StepAction => {
      const endedAt = Date.parse(attempt.endedAt);
      return {
        key: `failed ${attempt.member}/${attempt.attempt}`,
        from: endedAt,
        to: endedAt,
        attempt,
      };
    }),
  ];
  const questions = effects.filter(
    (effect) => effect.endedAt !== undefined && effectKind(effect).endedBy === "person",
  );
  const waitedMs = questions.reduce(
    (sum, { startedAt: asked, endedAt }) =>
      sum + ((timeOf(endedAt) ?? 0) - (timeOf(asked) ?? timeOf(endedAt) ?? 0)),
    0,
  );
  return { actions: actions.sort((a, b) => a.from - b.from), from, to, waitedMs };
}
