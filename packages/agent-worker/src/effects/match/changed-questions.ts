/**
 * An answer counts only for the text that the person saw, or for the question's `id`. If the text
 * differs when the code runs again, the person is asked again. A question that keeps changing could
 * never be answered, so its call fails.
 */
import { NonRetryableError } from "../../authoring/non-retryable-error.ts";
import type {
  EffectMatcher,
  Found,
  RecordedEffect,
  SoughtEffect,
} from "../../core/effects/effect-matcher.ts";
import { hasSameVersion, isPossibleRepeat } from "../../core/effects/fingerprint.ts";
import type { ResultPositions } from "./result-positions.ts";

/** How often a changed question is asked again within one version of the team. */
export const QUESTION_REPEATS_MAX = 2;

export const createChangingQuestionError = (): Error =>
  new NonRetryableError(
    `The question has changed after each of ${QUESTION_REPEATS_MAX + 1} answers, so none of them counts. Read its values in \`turn.effect\` (a tool needs \`effect: false\` for that), or give it an \`id\` that contains everything that the answer depends on`,
  );

/** Counts how often each question of a step was asked again. A recorded tool counts its own. */
export class ChangedQuestions {
  /** The records of questions that are over. Those with an outdated text stay unclaimed. */
  private readonly closed = new Set<RecordedEffect>();
  /** The earlier texts of each question that has changed, with the record of its last text. */
  private readonly replaced = new Map<RecordedEffect, RecordedEffect>();
  private usedSeqs: ReadonlySet<number> | undefined;
  private readonly records: readonly RecordedEffect[];
  private readonly matcher: EffectMatcher;
  private readonly positions: ResultPositions;

  constructor(
    records: readonly RecordedEffect[],
    matcher: EffectMatcher,
    positions: ResultPositions,
  ) {
    this.records = records;
    this.matcher = matcher;
    this.positions = positions;
  }

  /**
   * Looks for the record of a question whose text differs from all recorded ones.
   * @throws NonRetryableError if the question keeps changing
   */
  decide(sought: SoughtEffect): Found {
    const { matcher, positions, closed } = this;
    const match = matcher.decide(sought, (one) => !isPossibleRepeat(one.like) && !closed.has(one));
    if (typeof match !== "string") return match;

    const outdated = matcher
      .listUnclaimed(sought.name)
      .filter((one) => hasSameVersion(one.like, sought.like))
      .filter((one) => one.outcome !== undefined && !closed.has(one) && !matcher.isWithheld(one))
      .filter((one) => positions.isAtPosition(one, positions.position));
    const repeats = outdated.filter(({ like }) => isPossibleRepeat(like));
    // Parallel questions share their position. Their first texts come before all repeats.
    const questions = outdated.findIndex(({ like }) => isPossibleRepeat(like));
    if (repeats.length < Math.max(1, questions) * QUESTION_REPEATS_MAX) return match;
    // The other repeats are those of parallel or later questions.
    this.closeFailed(repeats.slice(0, QUESTION_REPEATS_MAX));
    throw createChangingQuestionError();
  }

  /** The code gets no answer to a question that fails, so all its texts are dropped at once. */
  private closeFailed(repeats: readonly RecordedEffect[]): void {
    for (const repeat of repeats) this.close(repeat);
    const earlier = [...this.replaced].flatMap(([one, last]) =>
      repeats.includes(last) ? one : [],
    );
    for (const one of [...earlier, ...repeats]) if (!this.wasUsed(one)) this.drop(one);
  }

  /** A question has ended with this record, so its earlier texts don't count for later questions. */
  close(last: RecordedEffect): void {
    // Other branches get their results sooner or later in each run, so `after` may differ either way.
    // But a question that came after a used answer is still ahead, as that answer is.
    const unclaimed = this.matcher
      .listUnclaimedUpTo(last)
      .filter((one) => !this.matcher.isWithheld(one));
    const { seq: aheadFrom = Number.POSITIVE_INFINITY } =
      unclaimed.find((one) => this.wasUsed(one)) ?? {};
    const earlier = unclaimed.filter(
      ({ after = 0 }) => after < aheadFrom || after <= (last.after ?? 0),
    );
    if (isPossibleRepeat(last.like))
      for (const one of earlier) if (one.after === last.after) this.closed.add(one);

    // A repeat has no mark if a deployment came before it, or if an earlier repeat was still open.
    const hasMark = [last, ...earlier].some(({ like }) => isPossibleRepeat(like));
    for (const one of earlier) {
      const isAskedAgain = hasMark || !hasSameVersion(one.like, last.like);
      // `last` may also be a question that was added. The person is then asked once more, which is
      // safer than an answer that counts for another question.
      if (isAskedAgain && one.question !== last.question && !this.wasUsed(one))
        this.replaced.set(one, last);
    }
  }

  /** Whether the code has ever made a call right after this answer. */
  private wasUsed({ seq }: RecordedEffect): boolean {
    this.usedSeqs ??= new Set(this.records.flatMap(({ after }) => after ?? []));
    return seq !== undefined && this.usedSeqs.has(seq);
  }

  /**
   * Call this before a question looks for its record. It may have the text that an earlier question
   * had at first, but the answer to that text was not given for it.
   */
  dropReplacedTexts(position: number): void {
    for (const [record, last] of this.replaced)
      if (this.positions.hasResultBefore(last.seq, position)) this.drop(record);
  }

  private drop(record: RecordedEffect): void {
    this.replaced.delete(record);
    if (this.matcher.isFree(record)) this.matcher.claim(record);
  }
}
