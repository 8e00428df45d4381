/**
 * The schemas of the messages that processes send each other over NATS, such as a worker's proposal
 * of commands, the leader's dispatch of a step to a worker, and heartbeats.
 *
 * A message may be lost, duplicated or late, so the leader repeats what matters. Anything that must
 * survive a crash is a command instead (commands/commands.ts).
 */

import { z } from "zod";
import { calledUsageSchema, chatDispatchSchema, keptSpansSchema } from "../commands/chat-agents.ts";
import { resultSchema } from "../commands/command-result.ts";
import type { Command } from "../commands/commands.ts";
import {
  filePart,
  fileSchema,
  fileWritten,
  type ReadFile,
  readFile,
  type WriteFile,
  writeFile,
} from "../commands/files.ts";
import { mcpSessionsSchema } from "../commands/mcp-sessions.ts";
import { pastWaitsSchema } from "../commands/outages.ts";
import {
  memoryPage,
  type ReadMemory,
  readMemory,
  userFactHistorySchema,
} from "../commands/user-memory.ts";
import { STEERED_TASKS_MAX } from "../conversation/hidden-events.ts";
import { checkSchema } from "../conversation/message-check.ts";
import { eventSchema } from "../conversation/transcript.ts";
import * as limits from "../limits.ts";
import { taskPatchesSchema } from "../tasks/code-changes.ts";
import { journalEntrySchema, openEffectSchema, outcomeSchema } from "../tasks/effects.ts";
import { newerFactsSchema } from "../tasks/fact-reads.ts";
import { operatorTrialSchema } from "../tasks/operator-trial.ts";
import { sealedContext } from "../tasks/runtime-context.ts";
import { aggregateSchema, costUsd, requirementsSchema } from "../tasks/task.ts";
import { scoredSchema } from "../team/scores.ts";
import { CONTEXT_DIM, termsSchema, trustSchema } from "../team/triple.ts";
import { hashSchema, storedBodySchema } from "./body.ts";
import { membersReplySchema, membersRequestSchema } from "./members.ts";
import { gateReplySchema, gateRequestSchema, modelLineSchema } from "./model-gate.ts";
import { OWN_HEADER } from "./own-headers.ts";
import {
  bytesMax,
  factsDeltaSchema,
  finite,
  hasType,
  id,
  list,
  optional,
  type Shape,
  text,
  token,
  whole,
} from "./schema-parts.ts";

const inline = text(limits.INLINE_BODY_BYTES_MAX);
const name = text(limits.NAME_LENGTH_MAX);
const step = { task: id, step: whole, member: whole.max(limits.ENSEMBLE_MAX), fence: whole };
const refused = z.object({
  kind: z.literal("refused"),
  code: text(64),
  message: text(8192),
  /** The file store is temporarily unavailable: it has worked before, and may come back. */
  details: optional(z.object({ isOutage: z.literal(true) })),
});

const propose = z.object({
  kind: z.literal("propose"),
  from: token,
  commands: list(z.custom<Command>(hasType), limits.ENTRY_COMMANDS_MAX, 1),
  /**
   * The same number in each retry, so that the leader can match a retry with the batch that it
   * still holds.
   */
  batch: optional(whole),
});
/** A batch of commands for the leader, in order. */
export interface ProposeRequest extends Shape<typeof propose> {}

const proposed = z.object({
  kind: z.literal("proposed"),
  results: list(resultSchema, limits.ENTRY_COMMANDS_MAX),
});
const notLeader = z.object({ kind: z.literal("notLeader"), leader: name });
/**
 * One result per command, in the order of the request. `notLeader` names the leader as far as the
 * answering coordinator knows, or "".
 */
export type ProposeReply = Shape<typeof proposed> | Shape<typeof notLeader> | Shape<typeof refused>;

const head = z.object({
  no: whole,
  ...step,
  attempt: whole,
  start: whole,
  alone: z.boolean(),
  conversation: id,
  agent: token,
});
/**
 * The part of a dispatch that a worker's main thread reads. `no` counts per term and worker, so
 * that the number echoed in a heartbeat shows what arrived.
 */
export interface DispatchHead extends Shape<typeof head> {}

const item = head.extend({
  body: bytesMax(limits.FRAME_BYTES_MAX),
  /** Set if the body is too large for one message, and this is a part of it. */
  part: optional(z.object({ offset: whole, total: whole.max(limits.DISPATCH_BODY_BYTES_MAX) })),
});
/**
 * A step on its way to a worker. `body` is an encoded DispatchBody, which only the thread with the
 * step decodes.
 */
export interface DispatchItem extends Shape<typeof item> {}

export const dispatchBodySchema = z.object({
  input: inline.default(""),
  /** In place of `input`. The step loads it before its code runs. */
  inputBody: optional(storedBodySchema),
  /**
   * Set if the input comes from a hand-off: the step that has handed off. The input is then JSON.
   */
  inputFromStep: optional(whole),
  /** What the same agent has recorded of this input in an earlier step. */
  parsedInput: optional(outcomeSchema),
  /**
   * For an agent without a `step`, whose `input` is always the task's: the latest input that a
   * hand-off has passed, as JSON.
   */
  passedInput: optional(outcomeSchema),
  requires: requirementsSchema,
  /**
   * 0: `facts` and `events` are complete. Otherwise they continue what this actor received before,
   * up to the event with this number: only newer events are included, and the facts follow from the
   * previous ones and these events. An actor that lacks the earlier part asks for everything.
   */
  since: whole,
  /** Values by name, oldest first. Empty if `since` is not 0. */
  facts: factsDeltaSchema,
  /**
   * The latest events of the transcript, oldest first, limited in number and size. ReadTranscript
   * gets older ones.
   */
  events: list(eventSchema, limits.DISPATCH_EVENTS_MAX),
  eventsTotal: whole,
  root: text(64),
  /**
   * C of the agent in this conversation: float32[CONTEXT_DIM], little-endian. Empty for all zeros,
   * and if there are `terms`.
   */
  context: bytesMax(CONTEXT_DIM * 4),
  /** With these, the worker computes C from the events if the step reads it. */
  terms: optional(termsSchema),
  /** For trust weights: the mean quality of the agents in the events. */
  trust: optional(list(trustSchema, limits.DISPATCH_EVENTS_MAX)),
  /** The person for whom the task is done. */
  user: optional(name),
  /**
   * The facts of the task's user, as the step's first start saw them. Absent without a user, or if
   * the team has no memory.
   */
  userFacts: optional(factsDeltaSchema),
  /** What a model reads of these facts. Absent if that is just `userFacts`. From level 10 on. */
  userFactHistory: optional(userFactHistorySchema),
  /** Another user has answered a question of the task, so it changes no fact of its user. */
  hasOthersAnswer: optional(z.literal(true)),
  /** The files that came with the input. */
  files: optional(list(fileSchema, limits.FILES_MAX, 1)),
  /** Set if an agent has called the task. */
  called: optional(z.literal(true)),
  /** A step has started the task without waiting for it, so output guardrails check its output. */
  isBackground: optional(z.literal(true)),
  /** The task is no message of a chat, so a program gets its output. From feature level 11. */
  isStandalone: optional(z.literal(true)),
  /** The conversation's sessions with MCP servers. */
  sessions: optional(mcpSessionsSchema),
  /** See `OpenTask` in commands/task-commands.ts. */
  hasPage: optional(z.literal(true)),
  staffTry: optional(operatorTrialSchema),
  /** The request for a chat agent. */
  chat: optional(chatDispatchSchema),
  keptSpans: optional(keptSpansSchema),
  /** The chat UI is served through `client.streamChat`. */
  hasRoute: optional(z.literal(true)),
  /** The task is a message to this actor. From feature level 11, like `firstEvent`. */
  actor: optional(
    z.object({ key: text(limits.ACTOR_KEY_LENGTH_MAX), isUndo: optional(z.literal(true)) }),
  ),
  /** The events before this one are removed. */
  firstEvent: optional(whole),
  /** The input is a note with the results of background tasks, or a timer's. From feature level 10. */
  isReport: optional(z.literal(true)),
  /** The tasks whose work this task has taken over. From feature level 10. */
  steered: optional(list(id, STEERED_TASKS_MAX)),
  /** Only the guardrails run, and check the message. */
  check: optional(checkSchema),
  /** Set in the first step if the message has passed its check. */
  checked: optional(z.literal(true)),
  /** The agent whose own guardrails that check has run. */
  checkedFor: optional(token),
  runtimeContext: sealedContext,
  /** The agent's variant. For the scoring agent: the name of the score. */
  variant: optional(token),
  /** The task to score. The input, the user, the facts and the events are those of that task. */
  scored: optional(scoredSchema),
  /** The rounds of models that the task has committed. Absent if there are none. */
  rounds: optional(whole),
  deadlineAt: optional(whole),
  /** What is left of the task's budget for models. Absent if there is no budget. */
  budgetLeftUsd: optional(costUsd),
  /** The budget is spent, but the step may make one more model call, in order to answer. */
  hasLastCall: optional(z.literal(true)),
  /** The monthly budget of the task's tenant covers this step. */
  hasTenantBudget: optional(z.literal(true)),
  ensemble: z.boolean(),
  /** Effects of earlier starts with a known outcome. Absent if there are none. */
  effects: optional(list(journalEntrySchema, limits.EFFECTS_SENT_MAX)),
  /** Effects of earlier starts with an unknown outcome. Absent if there are none. */
  openEffects: optional(list(openEffectSchema, limits.EFFECTS_SENT_MAX)),
  /**
   * The worker still has the step's previous start in memory. So `effects` has only the results
   * since then, and `openEffects` only questions and sleeps.
   */
  resumes: optional(z.literal(true)),
  /** For an undo: the numbers of calls whose tasks have completed, and have nothing to undo. */
  callsWithoutUndo: optional(list(whole, limits.EFFECTS_SENT_MAX)),
  /**
   * Set if the step has been undone: the number of its last effect, and how many of its effects are
   * undos.
   */
  undos: optional(z.object({ last: whole, count: whole })),
  /**
   * `facts` and `events` are those of the step's first start. This is set if the conversation has
   * gone on since: the number and the id of its last event, and the step's own questions in the
   * chat with their answers.
   */
  newer: optional(
    z.object({
      seq: whole,
      root: text(64),
      answered: list(eventSchema, limits.DISPATCH_EVENTS_MAX),
    }),
  ),
  /** The current values of the facts that differ from `facts` and `userFacts`. Null: removed. */
  newerFacts: optional(newerFactsSchema),
  /**
   * The step began under an earlier release. It gets the newest facts and events, and keeps that
   * release's rules.
   */
  unpinned: optional(z.literal(true)),
  /** The cluster's feature level. Absent means 0. */
  level: optional(whole),
  /** The step starts only to undo what it did. */
  undoes: optional(z.literal(true)),
  /** The undo asks nobody in this start. */
  asksLater: optional(z.literal(true)),
  /** With `undoes`: a chat agent's answer is replayed and then stopped, so that it can be saved. */
  replaysAfterStop: optional(z.literal(true)),
  /** For that replay: what the stopped run has reported with `ChatStopped`. */
  cutOff: optional(text(limits.INLINE_BODY_BYTES_MAX)),
  /** For a chat agent: what its subagents have used. */
  calledUsage: optional(z.array(calledUsageSchema).readonly()),
  pastWaits: optional(pastWaitsSchema),
  /**
   * The last start of this attempt that was suspended with `hasCaughtUp` (see StepWaits), and the
   * number of effects at that time.
   */
  lastSuspension: optional(z.object({ start: whole, effects: whole })),
  /** How many of the step's earlier attempts don't count towards its limit. */
  forgiven: optional(whole),
  /** From feature level 10. */
  patches: optional(taskPatchesSchema),
  /**
   * Set if the agent may transfer the message. `nearest` are the router's best candidates for it.
   */
  transfers: optional(z.object({ nearest: list(token, 8) })),
  /**
   * For the routing agent: the router's best candidates, best first. `bonus` is the rest of a
   * candidate's score, in units of affinity. `lessons` counts the team's routing feedback.
   */
  choice: optional(
    z.object({
      confidence: z.number(),
      lessons: whole,
      /**
       * The extra bonus of the previous agent (the incumbent) if an embedding model reads the text.
       */
      extraBonus: optional(z.number()),
      /**
       * The message is a greeting or a short reply, so the best agent gets it at any confidence.
       */
      takesBest: optional(z.literal(true)),
      /** If no agent fits, the best one gets it, and not the fallback. */
      mayBeGreeting: optional(z.literal(true)),
      candidates: list(
        z.object({
          agent: token,
          affinity: z.number(),
          bonus: z.number(),
          isIncumbent: z.boolean(),
        }),
        8,
      ),
    }),
  ),
  /** Set if this step judges or merges the answers that these agents gave in the step before. */
  joins: optional(
    z.object({ aggregate: aggregateSchema, agents: list(token, limits.ENSEMBLE_MAX) }),
  ),
});
export interface DispatchBody extends Shape<typeof dispatchBodySchema> {}

/** A step as it is run, with its complete events and facts. */
export type Dispatch = DispatchHead & Omit<DispatchBody, "since">;

const inbox = { term: whole, leader: token };
const fences = list(whole, 65_536);
const dispatch = z.object({
  kind: z.literal("dispatch"),
  ...inbox,
  items: list(item, limits.ASSIGNMENTS_MAX, 1),
});
const abort = z.object({ kind: z.literal("abort"), ...inbox, fences });
const reregister = z.object({ kind: z.literal("reregister"), ...inbox, token: whole });
const replaced = z.object({ kind: z.literal("replaced"), ...inbox, bootId: token });
/** Tells a worker whether its version of the team is failing while another version works. */
const versionVerdict = z.object({
  kind: z.literal("versionVerdict"),
  ...inbox,
  isFailing: z.boolean(),
});
const drain = z.object({ kind: z.literal("drain"), ...inbox });
/**
 * Asks a worker to send again what a running step has emitted so far, because a new reader has
 * begun to follow the step. Any coordinator may send it.
 */
const retell = z.object({
  kind: z.literal("retell"),
  fence: whole,
  /**
   * If set, the worker publishes the text under this task id instead. The events' `n` then counts
   * down to 0.
   */
  to: optional(id),
});
export type InboxMessage =
  | Shape<typeof retell>
  | Shape<typeof dispatch>
  | Shape<typeof abort>
  | Shape<typeof reregister>
  | Shape<typeof replaced>
  | Shape<typeof versionVerdict>
  | Shape<typeof drain>;

const heartbeat = z.object({
  kind: z.literal("heartbeat"),
  worker: token,
  bootId: token,
  /** 0 before the first registration. */
  token: whole,
  /** The highest dispatch number received, and its term. */
  echoTerm: whole,
  echoNo: whole,
  /** Fences of steps that are running, or have ended without being acknowledged yet. */
  fences,
  threads: whole,
  inFlight: whole,
  lagMs: z.number().min(0),
  /** The share of the last seconds in which its threads have computed. */
  busyRatio: optional(z.number().min(0).max(1)),
  /** How many steps its memory can carry now. */
  stepsMax: optional(whole),
  /** Version of the team that it runs. */
  version: optional(token),
  /** The last `versionVerdict` that it has got. */
  isVersionFailing: optional(z.boolean()),
  /** The highest feature level that it supports. */
  level: optional(whole),
  /** As in RegisterWorker. */
  checksMessages: optional(z.boolean()),
});
export interface Heartbeat extends Shape<typeof heartbeat> {}

const levels = z.object({
  /** The highest level that it supports. */
  supports: whole,
  /** The coordinator's operator holds the current level, so that a rollback stays possible. */
  holds: z.boolean(),
  /** Somebody has asked this coordinator to raise the level, even if others hold it. */
  asks: z.boolean(),
});
/** A coordinator's view of feature levels. */
export interface LevelStatus extends Shape<typeof levels> {}

const run = z.object({
  /** Milliseconds since the epoch. */
  startedAt: whole,
  /** The process before this one ended without being stopped. */
  crashed: z.boolean(),
  /** The file to which standard output goes, if it is one. */
  log: optional(text(4_096)),
  /** Set if a recent attempt to copy its state for a lagging coordinator has failed: the reason. */
  copyProblem: optional(text(1_024)),
});
/** What a coordinator knows about its own process. */
export interface ProcessRun extends Shape<typeof run> {}

/** A coordinator's disk. `isFull`: the free space is below the reserve. */
const disk = z.object({
  freeBytes: whole,
  isFull: z.boolean(),
  fullInDays: optional(whole),
  snapshotFitsDays: optional(whole),
  erasureBytesPerDay: optional(whole),
});
export interface DiskStatus extends Shape<typeof disk> {}

const status = z.object({
  kind: z.literal("status"),
  id: token,
  node: token,
  bootId: token,
  pid: whole,
  http: text(512),
  term: whole,
  role: z.enum(["leader", "follower", "candidate"]),
  /** Id of the leader, or "" if unknown. */
  leader: name,
  commitIndex: whole,
  appliedIndex: whole,
  /** State hash at `appliedIndex`. */
  stateHash: text(64),
  /** Index and state hash of the last checkpoint, for comparison. */
  checkIndex: whole,
  checkHash: text(64),
  /**
   * Only coordinators of the third release send this: the follower stores the leader's checkpoints
   * instead of computing them.
   */
  stores: optional(z.literal(true)),
  /** Which feature levels it supports, and whether it wants the level raised. */
  levels: optional(levels),
  /** Models for which calls are waiting. Sent by the leader, which decides when they may begin. */
  models: optional(list(modelLineSchema, limits.MODEL_LINES_SHOWN)),
  /** The tasks that wait for a slot in each pool. Sent by the leader. */
  poolQueues: optional(list(z.object({ pool: token, waiting: whole }), limits.POOLS_MAX)),
  /** How busy the coordinator is. Only the leader has commands and tasks that wait. */
  load: optional(
    z.object({
      busyRatio: z.number().min(0).max(1),
      isBehind: z.boolean(),
      lacksPlaces: z.boolean(),
    }),
  ),
  /** Its clock, in milliseconds since the epoch. */
  clockMs: optional(whole),
  /** How the process runs. */
  run: optional(run),
  /** The free space on its disk. */
  disk: optional(disk),
});
export interface CoordinatorStatus extends Shape<typeof status> {}

const discover = z.object({ kind: z.literal("discover") });

const discovered = z.object({
  kind: z.literal("discovered"),
  cluster: token,
  id: token,
  leader: name,
  term: whole,
  http: text(512),
});
export interface DiscoverReply extends Shape<typeof discovered> {}

export const readTranscript = z.object({
  kind: z.literal("readTranscript"),
  conversation: id,
  /** Number of the first event. */
  from: whole,
  /** Number of the last event. The reply ends earlier if it reaches the size of a page. */
  to: whole,
});
export interface ReadTranscript extends Shape<typeof readTranscript> {}

const transcript = z.object({ kind: z.literal("transcript"), events: list(eventSchema, 4096) });
export type ReadReply = Shape<typeof transcript> | Shape<typeof refused>;

/** What a step asks any coordinator, on behalf of its task. */
export type StepRequest = ReadMemory | ReadFile | WriteFile;
export type StepReply =
  | Shape<typeof memoryPage>
  | Shape<typeof filePart>
  | Shape<typeof fileWritten>;

/** `hash` is the SHA-256 of the bytes. The receiver checks it. */
const chunk = { hash: hashSchema, bytes: bytesMax(limits.CHUNK_BYTES_MAX) };
const chunkPut = z.object({ kind: z.literal("chunkPut"), ...chunk });
/** Stores a chunk. */
export interface ChunkPut extends Shape<typeof chunkPut> {}

/** `anywhere`: if the answering coordinator lacks the chunk, it asks the others. */
const chunkGet = z.object({
  kind: z.literal("chunkGet"),
  hash: hashSchema,
  scope: z.enum(["here", "anywhere"]),
});
export interface ChunkGet extends Shape<typeof chunkGet> {}

const chunkStored = z.object({
  kind: z.literal("chunkStored"),
  hash: hashSchema,
  voters: whole,
  graceMs: whole,
});
const chunkFound = z.object({ kind: z.literal("chunk"), ...chunk });
/**
 * `chunkStored`: this coordinator has the chunk on disk. A majority of the `voters` must confirm
 * that before the log may refer to the chunk. Without a reference, it is kept for `graceMs`.
 */
export type ChunkReply =
  | Shape<typeof chunkStored>
  | Shape<typeof chunkFound>
  | Shape<typeof refused>;

/** Triad's own headers. The HTTP server limits their size. */
const ownHeaders = z.record(name.regex(OWN_HEADER), text(limits.FRAME_BYTES_MAX));

const apiRequest = z.object({
  kind: z.literal("apiRequest"),
  /** Id that the client chose. It identifies the answer in ApiFlow messages. */
  stream: token,
  method: z.enum(["GET", "POST", "PATCH", "DELETE"]),
  /** Path and query. */
  path: text(limits.API_PATH_LENGTH_MAX).regex(/^\/[\x21-\x7e]*$/),
  accept: text(limits.KEY_LENGTH_MAX).regex(/^[\x20-\x7e]*$/),
  /** Last-Event-ID, or empty. */
  lastEventId: name.regex(/^[\x20-\x7e]*$/),
  headers: optional(ownHeaders),
  /** JSON text, or empty. */
  body: text(limits.FRAME_BYTES_MAX),
  /** Set if the body is too long for one message. The rest follows in `apiFlow` messages. */
  bodyBytes: optional(whole),
  /**
   * Only if the client has a key: `Bearer …`. Without it, the request is the owner's, because NATS
   * has its own password.
   */
  authorization: optional(text(limits.AUTHORIZATION_LENGTH_MAX).regex(/^[\x20-\x7e]*$/)),
});
/**
 * A request of the client API: one of the HTTP routes, sent to any coordinator. The answer arrives
 * as ApiAnswers on the reply subject.
 */
export interface ApiRequest extends Shape<typeof apiRequest> {}

const apiAnswer = z.object({
  kind: z.literal("apiAnswer"),
  /** From 1, without gaps. */
  n: whole,
  /** Sent once, before any bytes. */
  head: optional(
    z.object({
      status: z.number().int().min(200).max(599),
      contentType: text(limits.KEY_LENGTH_MAX),
      retryAfter: name,
      headers: optional(ownHeaders),
    }),
  ),
  bytes: bytesMax(limits.API_PIECE_BYTES_MAX),
  last: z.boolean(),
});
/**
 * A piece of an answer. An empty piece that is not the last one shows that the coordinator is still
 * there.
 */
export interface ApiAnswer extends Shape<typeof apiAnswer> {}

const apiFlow = z.object({
  kind: z.literal("apiFlow"),
  stream: token,
  taken: whole,
  stop: z.boolean(),
  /** The next piece of the request's body. */
  body: optional(bytesMax(limits.API_PIECE_BYTES_MAX)),
});

const live = z.object({
  kind: z.literal("live"),
  ...step,
  attempt: whole,
  start: whole,
  n: whole,
  event: z.enum(["started", "delta"]),
  agent: token,
  worker: token,
  text: text(limits.DELTA_BYTES_MAX),
  /**
   * In place of `text`: more of the model's thoughts, or of a text with one LivePart as JSON in
   * each line.
   */
  beside: optional(
    z.object({
      of: z.enum(["thoughts", "parts"]),
      /** The lines are the chunks of a chat agent (ChunkLines). */
      isChat: optional(z.literal(true)),
      text: text(limits.DELTA_BYTES_MAX),
    }),
  ),
  /** The latest effect that this start had recorded before. */
  after: optional(whole),
  /** This event repeats all text since the event with this number, for readers who came late. */
  from: optional(whole),
});
/**
 * A step has begun, or its agent emitted text. Only sent live. `n` counts from 0 within a start.
 */
export interface LiveEvent extends Shape<typeof live> {}

const decision = z.object({
  ...step,
  agent: token,
  worker: token,
  score: finite,
  runnerUp: name.nullable(),
  reason: text(32),
  /** The rows of the capability matrix that learn from the step. */
  skills: optional(list(token, limits.SKILLS_MAX)),
  rule: optional(text(32)),
  replaces: optional(list(token, 8)),
});
const decisions = z.object({
  kind: z.literal("decisions"),
  index: whole,
  term: whole,
  decisions: list(decision, 65_536),
});
/** Published after the commit for anyone who listens. */
export interface DecisionsPublished extends Shape<typeof decisions> {}

const commit = z.object({ kind: z.literal("commit"), index: whole, term: whole, commands: whole });

export const messageSchema = z.discriminatedUnion("kind", [
  propose,
  proposed,
  notLeader,
  refused,
  dispatch,
  abort,
  reregister,
  replaced,
  versionVerdict,
  drain,
  retell,
  heartbeat,
  status,
  discover,
  discovered,
  readTranscript,
  transcript,
  readMemory,
  memoryPage,
  readFile,
  filePart,
  writeFile,
  fileWritten,
  chunkPut,
  chunkGet,
  chunkStored,
  chunkFound,
  membersRequestSchema,
  membersReplySchema,
  gateRequestSchema,
  gateReplySchema,
  apiRequest,
  apiAnswer,
  apiFlow,
  live,
  decisions,
  commit,
]);
export type Message = Shape<typeof messageSchema>;
export type MessageKind = Message["kind"];
