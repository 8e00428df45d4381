/** What a turn needs from its thread. */
import type { RuntimeContext } from "@triad/protocol";
import type { Logger } from "pino";
import type { AgentDefinition } from "../../authoring/define.ts";
import type { AnyEmbeddingModel, AnyModel } from "../../authoring/turn.ts";
import type { JournalPorts } from "../../effects/effect-call.ts";
import type { EffectJournal } from "../../effects/journal/effect-journal.ts";
import type { DeadlineBoard } from "../../effects/timeouts/call-timeouts.ts";
import type { Model } from "../../model.ts";
import type {
  EffectRecorder,
  LiveChannel,
  ModelCall,
  PaceParts,
  SdkPorts,
  Sleep,
  ToolRun,
  TurnAtModel,
} from "../../ports.ts";
import type { ConversationMemory } from "../conversation-memory.ts";

export interface TurnSurroundings {
  readonly memory: ConversationMemory;
  readonly effects: EffectRecorder;
  readonly log: Logger;
  nowMs(): number;
  /** @param other a model to use instead of the agent's own */
  model(agent: AgentDefinition, other?: AnyModel | AnyEmbeddingModel): Promise<Model>;
  /** A test has given the answers. So `model` also replaces the model objects of a chat agent. */
  readonly hasModelScript?: boolean;
  readonly sdk: SdkPorts;
  emit(fence: number, text: string, event: LiveChannel, mayJoin: boolean): void;
  /** Without it, no part waits. */
  readonly paceParts?: PaceParts;
  modelCalled(call: ModelCall): void;
  readonly toolCalled?: ((run: ToolRun) => void) | undefined;
  /**
   * Decrypts the `runtimeContext` of a dispatch. Absent without a cluster, where it is plain JSON.
   */
  readonly openContext?: (sealed: string) => RuntimeContext;
  /** Absent outside of a worker's thread. */
  readonly deadlines?: DeadlineBoard;
  /** For a test, whose steps have a runner each. */
  readonly overdueCalls?: TurnInTeam["overdueCalls"];
  /** Absent without a cluster. */
  readonly turnAtModel?: TurnAtModel;
  /** Pauses before a service is asked again. Default: a timer. */
  readonly sleep?: Sleep;
  /** False for a single step of a test, and for a replay. They end with the failure instead. */
  readonly waitsForServices?: boolean;
  /** The open calls of an ended start reject. A test would fail for an unhandled rejection. */
  readonly releasesCalls?: boolean;
  /** Makes the journal of a step. Tests set it, for their stand-ins. */
  readonly journalOf?: (ports: JournalPorts) => EffectJournal;
  /** For `triad replay`: what the past step has recorded of its typed input. */
  readonly findPastInput?: () => string | undefined;
  /** Version of the team's code. */
  readonly version?: string;
}

export interface TurnInTeam extends TurnSurroundings {
  /** The agents by name. */
  readonly team: ReadonlyMap<string, AgentDefinition>;
  /** Warnings that this thread has given, with their agents. Each is given once. */
  readonly warned: Set<string>;
  /** The calls of this thread that were cut off and still run. */
  readonly overdueCalls: Map<string, Promise<unknown>>;
}
