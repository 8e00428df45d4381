import { SERVICE_LENGTH_MAX } from "../limits.ts";

/** The name under which the cluster knows a service. */
export function nameService(label: string): string {
  return label.slice(-SERVICE_LENGTH_MAX).toWellFormed();
}
