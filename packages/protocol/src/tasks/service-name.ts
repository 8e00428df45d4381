import { SERVICE_LENGTH_MAX } from "../limits.ts";

/** The name under which the cluster knows a service. */
export function nameService(label: string): string {
  return label.slice(-SERVICE_LENGTH_MAX).toWellFormed();
}

const KEY_PREFIX = "key of ";

/** One customer's key at a model. Only that customer waits for it, so no operator is told. */
export const nameKeyService = (owner: string, model: string): string =>
  `${KEY_PREFIX}${owner} for ${model.slice(-128).toWellFormed()}`;

export const isKeyService = (service: string): boolean => service.startsWith(KEY_PREFIX);
