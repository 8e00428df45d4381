/** What `triad deploy --check` reads from a cluster to replay its waiting steps. */
import { z } from "zod";
import { type ReadFile, readFile } from "../commands/files.ts";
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

export interface WaitingStepPage {
  /** One for each waiting member. All members of a task are on the same page. */
  readonly steps: readonly WaitingStep[];
  /** How many tasks this page covers, including those that don't wait. */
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
