/** What `triad deploy --check` reads from a cluster to replay its waiting steps. */
import { z } from "zod";
import { type ReadFile, readFile } from "../commands/files.ts";
import type { OpenTask } from "../commands/task-commands.ts";
import { type ReadMemory, readMemory } from "../commands/user-memory.ts";
import { type StoredBody, storedBodySchema } from "../wire/body.ts";
import { type DispatchHead, type ReadTranscript, readTranscript } from "../wire/messages.ts";

/** The dispatch that a worker would get for the step's next start. */
export interface WaitingStep {
  readonly head: Omit<DispatchHead, "no">;
  /** The encoded body, in base64. */
  readonly body: string;
  /** The task has failed, so the step runs only if somebody retries it. */
  readonly hasFailed?: true;
}

/** Work that is still to come, and has no recorded calls. */
export interface PendingRequest {
  /**
   * That of a task or a schedule. A report that does not exist yet has the id of its background
   * task. An actor has its name and key, and a timer its name and conversation.
   */
  readonly id: string;
  readonly kind: "task" | "report" | "schedule" | "timer" | "actor";
  /** Only an agent can reach an internal one. */
  readonly asker: "user" | "agent";
  /** The agent that has answered last in the request's conversation, and may keep it. */
  readonly lastAgent: string | null;
  readonly to?: string | undefined;
  readonly actorKey?: string | undefined;
  readonly requires?: OpenTask["requires"] | undefined;
  readonly strategy: OpenTask["strategy"];
  readonly chatRequest?: OpenTask["chatRequest"] | undefined;
  /** Absent after a task's first step. */
  readonly input?: string | StoredBody;
  /** An actor's stored state, as JSON. */
  readonly state?: string;
}

export interface WaitingStepPage {
  /** One for each waiting member. All members of a task are on the same page. */
  readonly steps: readonly WaitingStep[];
  /** Absent from the pages of release 1.1.0. */
  readonly requests?: readonly PendingRequest[];
  /** How many tasks, schedules, actors and timers this page covers, including those that don't wait. */
  readonly covered: number;
  /** How many tasks are open in the cluster. */
  readonly total: number;
  /** The cursor of the next page. Absent on the last one. */
  readonly next?: string;
}

/** The requests with which a step reads what its dispatch lacks. None of them changes anything. */
export const stepReadSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("readBody"), body: storedBodySchema }),
  readTranscript,
  readMemory,
  readFile,
]);
export type StepRead =
  | { readonly kind: "readBody"; readonly body: StoredBody }
  | ReadTranscript
  | ReadMemory
  | ReadFile;
