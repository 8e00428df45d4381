/** Tells whether a cluster has tenants. Nothing declares a tenant: it exists once its name is used. */
import { keys } from "../../rules/state/records/keys.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

/**
 * A tenant has one of these records once it has a task or a limit, an audited change such as a key
 * or a schedule, a file, or a signal. The key with the empty name belongs to no tenant.
 */
const PREFIXES = [keys.spaces, keys.auditRangeOf(""), keys.stored(""), keys.signalTotals("")];

export const hasTenants = (state: Pick<StateReader, "first">): boolean =>
  PREFIXES.some((prefix) => state.first(prefix, 1, prefix).size > 0);
