/**
 * Helpers for the samples behind the dashboard's charts. The coordinators report one sample of the
 * cluster's figures each second, and the last ten minutes are kept.
 */

const SAMPLE_MS = 1_000;
export const SAMPLES_KEPT = 600;
const MINUTES_MAX = 10;

interface Timed {
  /** End of the sample's second, in milliseconds since the epoch. */
  readonly at: number;
  /** The sample is from before the coordinator's start, so it lacks most figures. */
  readonly restored?: true;
}

/**
 * Merges the page's `known` samples with those `received` from another coordinator, oldest first.
 * That coordinator's samples from before its start are `restored` and lack most figures, so known
 * samples are preferred to them. The seconds of two coordinators start at different moments, so
 * overlapping samples are dropped, or they would count twice.
 */
export function joined<T extends Timed>(known: readonly T[], received: readonly T[]): readonly T[] {
  const getStartMs = (samples: readonly T[]): number =>
    (samples[0]?.at ?? Number.POSITIVE_INFINITY) - SAMPLE_MS;
  const liveSamples = received.filter(({ restored }) => restored !== true);
  const olderKnown = known.filter(({ at }) => at <= getStartMs(liveSamples));
  const restored = received.filter(
    (sample) => sample.restored === true && sample.at <= getStartMs(olderKnown),
  );
  return [...restored, ...olderKnown, ...liveSamples].slice(-SAMPLES_KEPT);
}

/**
 * The time span of the samples in whole minutes, from 1 to 10. With a fixed span, a new cluster's
 * samples would fill only a corner of the picture.
 */
export function minutesShown(samples: readonly Timed[]): number {
  const ageMs = (samples.at(-1)?.at ?? 0) - (samples[0]?.at ?? 0);
  return Math.min(MINUTES_MAX, Math.max(1, Math.ceil(ageMs / 60_000)));
}
