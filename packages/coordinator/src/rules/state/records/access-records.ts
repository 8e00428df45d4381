/**
 * Record types for API keys, tenants (`space`) with their limits, and the audit log of who did
 * what. "From level 4 on" names the feature level that added a field; older records lack it.
 */
import type { Right, SpaceLimits } from "@triad/protocol";
import type { Reservation } from "./records.ts";

export interface AccessKeyRecord {
  /** The key's name, qualified with its tenant like any other id. */
  readonly id: string;
  readonly digest: string;
  readonly can: readonly Right[];
  /** The key has the permission `chat` in addition to those in `can`. From level 4 on. */
  readonly chat?: true;
  /** The key has the permission `signal` in addition to those in `can`. From level 5 on. */
  readonly signal?: true;
  readonly addedAt: number;
  /** The log time at which the key expires, or null if it never does. */
  readonly expiresAt: number | null;
  /** Who created the key, named as in the audit log. From level 3 on. */
  readonly madeBy?: string;
  /**
   * The digest of the key that created this key. A name would be ambiguous, because a key may have
   * the same name as the owner or a person.
   */
  readonly maker?: string;
}

export interface SpaceRecord {
  readonly limits: SpaceLimits;
  /** The number of the tenant's unfinished tasks. */
  readonly tasks: number;
  /** Tasks opened in the minute that began at this log time. */
  readonly minute: { readonly from: number; readonly tasks: number };
  /**
   * Cost of the calls that were made in this month. Until level 2: of the tasks that ended in it.
   */
  readonly month: { readonly from: number; readonly usd: number };
  readonly reserved?: readonly Reservation[];
}

export interface AuditRecord {
  /**
   * The entry's number in its audit log. Each tenant numbers its own entries, so that gaps can't
   * reveal the activity of other tenants.
   */
  readonly n: number;
  /**
   * Only in the cluster's audit log: the entry's number in the audit log of its tenant. If it is
   * absent, that number is `n` too.
   */
  readonly inSpace?: number;
  readonly at: number;
  /** Who sent the request, as verified by the coordinator that received it. */
  readonly who: string;
  /** The command's type, and the id of what it changed. */
  readonly did: string;
  readonly on: string;
}

export interface AuditRangeRecord {
  readonly first: number;
  readonly last: number;
}
