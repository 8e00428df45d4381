/**
 * Reads the flags in an error's `details` that say whether a retry is allowed, and whether the
 * customer has caused the error.
 */

interface WithDetails {
  readonly details?: unknown;
}

/** The author's code has thrown a NonRetryableError, or the task's input does not fit. */
export const forbidsRetry = (error: WithDetails): boolean =>
  Object(error.details).isNonRetryable === true;

/**
 * A provider has rejected a customer's own API key, or the task's input does not fit. Such an error
 * says nothing about the quality of the agent or its version.
 */
export const blamesCustomer = (error: WithDetails | null): boolean =>
  Object(error?.details).isCustomersFault === true;
