/**
 * Record types for API keys, tenants (`space`) with their limits, and the audit log of who did
 * what. "From level 4 on" names the feature level that added a field; older records lack it.
 */
import type { Right, SpaceLimits } from "@triad/protocol";

export interface AccessKeyRecord {
  /** Its name and tenant, like any id. */
  readonly id: string;
  readonly digest: string;
  readonly can: readonly Right[];
  /** It has the permission `chat` too. From level 4 on. */
  readonly chat?: true;
  /** It has the permission `signal` too. From level 5 on. */
  readonly signal?: true;
  readonly addedAt: number;
  /** Log time, or null. */
  readonly expiresAt: number | null;
  /** Who made it, as in the audit log. From level 3 on. */
  readonly madeBy?: string;
  /**
   * The digest of the key that made it. A name would not do, because a key may be named like the
   * owner or a person.
   */
  readonly maker?: string;
}

export interface SpaceRecord {
  readonly limits: SpaceLimits;
  /** Unfinished tasks. */
  readonly tasks: number;
  /** Tasks opened in the minute that began at this log time. */
  readonly minute: { readonly from: number; readonly tasks: number };
  /**
   * Cost of the calls that were made in this month. Until level 2: of the tasks that ended in it.
   */
  readonly month: { readonly from: number; readonly usd: number };
}

export interface AuditRecord {
  /**
   * Its number in its list. A tenant counts its own records, so that it learns nothing about those
   * of others.
   */
  readonly n: number;
  /** In the cluster's list: its number in the list of its tenant. If absent, that is `n` too. */
  readonly inSpace?: number;
  readonly at: number;
  /** As checked by the coordinator that received the request. */
  readonly who: string;
  /** The command's type, and the id of what it changed. */
  readonly did: string;
  readonly on: string;
}

export interface AuditRangeRecord {
  readonly first: number;
  readonly last: number;
}
