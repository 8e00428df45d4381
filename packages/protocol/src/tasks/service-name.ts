/** Builds the names under which the cluster tracks the outages of services, such as models. */
import { SERVICE_LENGTH_MAX } from "../limits.ts";

/** The name under which the cluster knows a service. */
export function nameService(label: string): string {
  return label.slice(-SERVICE_LENGTH_MAX).toWellFormed();
}

const KEY_PREFIX = "key of ";

/**
 * Names one customer's API key for a model as a service of its own. Only that customer waits if the
 * key is unavailable, so no operator is alerted.
 */
export const nameKeyService = (owner: string, model: string): string =>
  `${KEY_PREFIX}${owner} for ${model.slice(-128).toWellFormed()}`;

export const isKeyService = (service: string): boolean => service.startsWith(KEY_PREFIX);
