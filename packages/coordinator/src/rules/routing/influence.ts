/**
 * Keeps one customer (a user, or a tenant) from bringing an agent down. Its tasks may all fail or
 * be huge, or it may rate every answer badly. So it may worsen a mean of the capability matrix only
 * by as much as all other customers together, and by a small allowance.
 *
 * Harm is how much worse a result is than the mean. It is enough to remember the one customer whose
 * harm the others have not matched, as in the majority vote of Boyer and Moore. This runs while the
 * log is applied, so it uses only + − × ÷.
 */

/** The customer that has done more harm than all others. */
export interface Outlier {
  readonly customer: number;
  /** How much more harm this customer has done than the others. */
  readonly excess: number;
  /** How many of its latest results in a row were above the limit. */
  readonly limitedResults: number;
}

/** How much harm the customer's next result may do. */
export function computeHarmMax(
  outlier: Outlier | undefined,
  customer: number,
  allowance: number,
): number {
  const excess = Math.min(allowance, outlier?.excess ?? 0);
  return outlier?.customer === customer ? allowance - excess : allowance + excess;
}

/**
 * Returns the outlier after a result.
 * @param harm what has counted of the result. Below 0 if it was better than the mean
 */
export function addHarm(
  outlier: Outlier | undefined,
  customer: number,
  harm: number,
  wasLimited: boolean,
): Outlier {
  if (outlier?.customer === customer)
    return {
      customer,
      excess: Math.max(0, outlier.excess + harm),
      limitedResults: wasLimited ? outlier.limitedResults + 1 : 0,
    };
  const unmatched = (outlier?.excess ?? 0) - Math.max(0, harm);
  return outlier !== undefined && unmatched >= 0
    ? { ...outlier, excess: unmatched }
    : { customer, excess: 0 - unmatched, limitedResults: 0 };
}
