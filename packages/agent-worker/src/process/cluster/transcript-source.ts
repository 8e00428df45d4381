/**
 * Asks any coordinator for what a dispatch lacks: older pages of a transcript, files, and the
 * memory of a user.
 */
import {
  errorFromBody,
  limits,
  type StepReply,
  type StepRequest,
  type TranscriptEvent,
  TriadError,
  untilAnswered,
} from "@triad/protocol";
import type { Bus, Clock, TranscriptReader } from "../../ports.ts";
import { bodySource } from "./body-source.ts";
import type { CoordinatorDirectory } from "./coordinator-directory.ts";

/** Long enough for an election. After that, the step gets an error. */
const READ_MS = 5_000;
const STEP_REQUEST_MS = 40_000;

export function createTranscriptReader(
  bus: Bus,
  clock: Clock,
  directory: CoordinatorDirectory,
): TranscriptReader {
  return { readBody: bodySource(bus, clock, directory), read, ask };

  /**
   * A coordinator that fails may be the only one without a file store, so the others are asked too.
   * All parts of an upload go to the same coordinator.
   */
  async function ask(request: StepRequest): Promise<StepReply> {
    const pinnedCoordinator = request.kind === "writeFile" ? request.at : undefined;
    // A write is not repeated while it may be under way, unless the leader is replaced.
    const workMs = request.kind === "writeFile" ? limits.LATE_ANSWER_MS : READ_MS;
    const rejectedBy = new Set<string>();
    return untilAnswered<StepReply>({
      clock,
      withinMs: STEP_REQUEST_MS,
      whom: pinnedCoordinator === undefined ? directory.createRotation() : () => pinnedCoordinator,
      ...(pinnedCoordinator === undefined && {
        silence: directory.silenceOfLeader(clock, workMs, 0),
      }),
      ask: async (coordinator) => {
        const answer = await bus.request(
          directory.subjects.read(coordinator),
          request,
          limits.LATE_ANSWER_MS,
        );
        const reply = answer.kind === "reply" ? answer.message : undefined;
        if (reply?.kind === "memory" || reply?.kind === "filePart" || reply?.kind === "fileWritten")
          return { kind: "answer", value: reply };
        const error = reply?.kind === "refused" ? errorFromBody(reply) : undefined;
        const maySucceedElsewhere =
          error === undefined || error.retryable || error.code === "TRIAD_NOT_AVAILABLE";
        // Give up when a coordinator rejects the request again, which shows in a set that does not
        // grow.
        const isSecondRejection =
          error !== undefined &&
          error.code !== "TRIAD_NO_LEADER" &&
          rejectedBy.size === rejectedBy.add(coordinator).size;
        if (pinnedCoordinator !== undefined || !maySucceedElsewhere || isSecondRejection)
          throw (
            error ?? new TriadError("TRIAD_CLUSTER_UNREACHABLE", `${coordinator} did not answer`)
          );
        return { kind: "again" };
      },
      late: () =>
        new TriadError("TRIAD_CLUSTER_UNREACHABLE", "no coordinator answered the step's request"),
    });
  }

  function read(
    conversation: string,
    from: number,
    to: number,
  ): Promise<readonly TranscriptEvent[]> {
    let lastProblem = "no coordinator has answered";
    return untilAnswered({
      clock,
      withinMs: () => READ_MS + directory.paceMs,
      silence: directory.silence(clock),
      whom: directory.createRotation(),
      ask: async (coordinator) => {
        const request = { kind: "readTranscript", conversation, from, to } as const;
        const answer = await bus.request(
          directory.subjects.read(coordinator),
          request,
          limits.LATE_ANSWER_MS,
        );
        if (answer.kind === "reply" && answer.message.kind === "transcript")
          return { kind: "answer", value: answer.message.events };
        lastProblem =
          answer.kind === "reply" && answer.message.kind === "refused"
            ? answer.message.message
            : answer.kind;
        return { kind: "again" };
      },
      late: () =>
        new TriadError(
          "TRIAD_CLUSTER_UNREACHABLE",
          `events ${from} to ${to} of the conversation could not be read: ${lastProblem}`,
        ),
    });
  }
}
