/** What the `details` of an error say about who may try again, and whose fault it is. */

interface WithDetails {
  readonly details?: unknown;
}

/** The author's code has thrown a NonRetryableError, or the task's input does not fit. */
export const forbidsRetry = (error: WithDetails): boolean =>
  Object(error.details).isNonRetryable === true;

/**
 * A provider has refused a customer's own key, or the task's input does not fit. That says nothing
 * of the agent or its version.
 */
export const blamesCustomer = (error: WithDetails | null): boolean =>
  Object(error?.details).isCustomersFault === true;
