/**
 * Record types for the versions of a team, several of which may run at the same time. Level 0 has
 * none of these records.
 */
import type { AgentManifest, TaskError, TeamManifest } from "@triad/protocol";
import type { UncheckedAgent } from "@triad/protocol/internal";

/** How the tasks are shared between versions. */
export interface RolloutRecord {
  readonly current: string;
  /**
   * The version that gets the other tasks if `share` is below 1. It takes over again if the first
   * steps of the current version fail.
   */
  readonly before?: string;
  /** The current version's share of the tasks, in (0, 1]. */
  readonly share: number;
  /** Log time of the last change. */
  readonly since: number;
  /** Present while `before` can take over again (version-trial.ts). */
  readonly trial?: VersionTrial;
  /** The last version that was rolled back automatically. */
  readonly takenBack?: { readonly version: string; readonly at: number; readonly reason: string };
  /**
   * The last version that was not rolled out because a model rejected it. From level 8 on, like
   * `regressions`.
   */
  readonly keptOut?: { readonly version: string; readonly at: number; readonly reason: string };
  /**
   * The agents that fail far more often in the current version, with their last failure's time. With
   * `tool`, it is that tool of the agent that fails.
   */
  readonly regressions?: readonly {
    readonly agent: string;
    readonly tool?: string;
    readonly at: number;
  }[];
  /**
   * The last versions, newest last. If a worker returns with one of them, it is not a new version.
   */
  readonly known: readonly string[];
}

export interface VersionTrial {
  /** The failures that count against the current version. */
  readonly failures: number;
  /**
   * The agents that have passed the trial. Absent if none has. From level 7 on, like `confirmed`.
   */
  readonly passed?: readonly string[];
  /** Written at level 7: the agent of each failure that is known to be the version's fault. */
  readonly confirmed?: readonly string[];
  /** Replaces `confirmed` from level 8 on. Read both with `listCountedFailures`. */
  readonly counted?: readonly CountedFailure[];
}

export interface CountedFailure {
  readonly agent: string;
  /** Set if no step has failed, but this tool has thrown a bug. From level 10 on. */
  readonly tool?: string;
  /** The outermost task, which is the one that a client has opened. */
  readonly task?: string;
  readonly reason: string;
  /** The failure counts only as long as no agent has passed the trial. */
  readonly isProvisional?: boolean;
}

export function listCountedFailures({
  counted,
  confirmed = [],
}: VersionTrial): readonly CountedFailure[] {
  return counted ?? confirmed.map((agent) => ({ agent, reason: "an error" }));
}

/** What a step records while a new version of the team is on trial. From level 7 on. */
export interface TrialMarks {
  /** The version on trial, if it has run every start of the step. */
  readonly onlyVersion?: string;
  /** The step has failed in the version on trial, so the previous one runs it to its end. */
  readonly trialFailure?: {
    readonly version: string;
    readonly agent: string;
    readonly error: TaskError;
    /** See CountedFailure. From level 8 on. */
    readonly isProvisional?: boolean;
    /** The previous version has met an outage too, so the failure does not count. From level 9 on. */
    readonly isExcused?: true;
  };
}

/** A manifest without the fields that the rules ignore, and never store. */
export type TeamDeclarations = Omit<TeamManifest, "defaults" | "idf" | "prototypes">;

/** A version that has workers, or had some recently. */
export interface VersionRecord {
  readonly id: string;
  /** Log time of its first registration. */
  readonly at: number;
  readonly digest: string;
  /** Its declarations without the agents. */
  readonly team: Omit<TeamDeclarations, "agents">;
  readonly agents: readonly string[];
  /** Its agent with `isEntry`, or null. From level 4 on. */
  readonly entry?: string | null;
  /** The log time since which the version has had no worker. */
  readonly emptyAt?: number;
  /** The labels of its models, if its workers check them. From level 8 on. */
  readonly models?: readonly string[];
  /** The agents whose models could not be checked, each with the reason. From level 10 on. */
  readonly uncheckedAgents?: readonly UncheckedAgent[];
  /** A warning for the version's author. */
  readonly warning?: string;
}

/**
 * The retention periods for users' memory that earlier versions have set, if those versions were
 * fully rolled out. Each still applies until its `until`. From level 4 on.
 */
export interface EarlierRetentions {
  readonly earlier: readonly { readonly keepMs: number; readonly until: number }[];
}

/** The calls of one tool in one version. From level 10 on. */
export interface VersionToolRecord {
  readonly version: string;
  readonly tool: string;
  readonly calls: number;
  readonly failedCalls: number;
  /** How many of the latest calls in a row have thrown a bug, such as a TypeError. */
  readonly bugsInARow: number;
}

export interface VersionAgentRecord {
  readonly manifest: AgentManifest;
}

/**
 * Statistics of an agent's steps in one version. They are sums, so that those of several agents can
 * be added.
 */
export interface VersionFigures {
  readonly version: string;
  readonly steps: number;
  readonly failures: number;
  readonly serviceMs: number;
  readonly costUsd: number;
  /** The number of judgements, by the agent itself and by others, and their sum. */
  readonly judged: number;
  readonly quality: number;
}
