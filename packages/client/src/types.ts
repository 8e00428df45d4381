/**
 * Types of the client's requests and answers. The answers are the types of @triad/protocol. Defined
 * here are only the requests, where defaults may be left out, and the events.
 */
import type {
  ConversationView,
  DeedView,
  ExplainView,
  Json,
  Requirements,
  ScheduleFields,
  Strategy,
  SubmitFields,
  TaskEventData,
  TaskEventName,
} from "@triad/protocol/words";

export type {
  AcceptedTask,
  AccessKeyView,
  ActorList,
  ActorRow,
  ActorView,
  AgentName,
  AgentNames,
  AgentVariantsView,
  AgentView,
  AttemptView,
  AwaitedSignal,
  CalledView,
  CallerIdentity,
  CallerView,
  CatchUpView,
  ChangedTask,
  ClusterMembersView,
  ClusterMemberView,
  ClusterView,
  ConversationView,
  CoordinatorView,
  DeedView,
  EffectView,
  ExplainView,
  FeedbackRequest,
  FileView,
  HeldKeyView,
  HistoryEntry,
  IntervalView,
  KeyRequest,
  LogView,
  MeasuredView,
  MemberView,
  NewKeyView,
  OpenQuestion,
  OpenStepView,
  ProjectTypes,
  QuestionFilter,
  QuestionList,
  RatingView,
  RequestView,
  RunTree,
  ScheduleView,
  ScoreView,
  SignalList,
  SignalReceipt,
  SkillView,
  SpaceView,
  SpaceWebhookRequest,
  SpaceWebhookView,
  StepDetailView,
  StepView,
  TaskActor,
  TaskChange,
  TaskEventData,
  TaskEventName,
  TaskFilter,
  TaskLink,
  TaskListView,
  TaskRow,
  TaskStatus,
  TaskView,
  TaskWait,
  TimerView,
  TreeRow,
  TripleView,
  UsageFilter,
  UsageReport,
  UsageRow,
  UserView,
  VariantView,
  VersionScoreView,
  VersionView,
  WaitingView,
  WorkerView,
} from "@triad/protocol/words";

/** An event of a conversation's transcript, which is a hash chain. */
export type ConversationEvent = ConversationView["events"][number];
/** An agent that the router considered. */
export type CandidateView = ExplainView["candidates"][number];

/**
 * The request of `submit`. Without an `idempotencyKey`, one is generated, so that a repeated try
 * creates no second task.
 */
export type SubmitRequest = SubmitFields<StrategyRequest, string | Date>;

/** The request of `addSchedule`. Without an `id`, one is generated. */
export type ScheduleRequest = ScheduleFields<StrategyRequest>;

/** For an ensemble, fields other than `kind` have defaults. */
export type StrategyRequest =
  | { readonly kind: "single" }
  | (Pick<Extract<Strategy, { kind: "ensemble" }>, "kind"> &
      Partial<Omit<Extract<Strategy, { kind: "ensemble" }>, "kind">>);

/**
 * A person's answer: `answer` in words, or `done` with the value itself. For a call whose outcome
 * is unknown, `repeat` makes it again, and `failed` gives the code its error. `repeat` also runs a
 * failed undo again.
 */
export type EffectResolution = (
  | { readonly answer: string }
  | { readonly done: unknown }
  | { readonly repeat: true }
  | { readonly failed: true }
) & {
  /** Number of the ensemble member, if several wait with the same `n`. */
  readonly member?: number;
  /** The step that asked. A later step may ask something else with the same `n`. */
  readonly step?: number;
  /**
   * The question's `questionId` in `waitingFor`. Required if the task has asked another question
   * with the same number.
   */
  readonly questionId?: string;
  /** Who answers. Stored with the answer. */
  readonly by?: string;
};

/** `n` and `member` select the question if a task waits for several. `by` says who answers. */
export interface AnswerOptions {
  /** Selects the question by its number, if the task waits for several. Default: the only one. */
  readonly n?: number;
  /** The member of an ensemble that asks. Default: any. */
  readonly member?: number;
  /**
   * The answer is rejected if this question is closed. Required if the task has asked another
   * question that the other options fit too. Default: none.
   */
  readonly questionId?: string | undefined;
  /**
   * The step that asks. A question's part has it in `asked`, which wins. Default: the current step.
   */
  readonly step?: number;
  /** Another name for `step`. */
  readonly asked?: number;
  /** Who answers. It is stored with the answer. Default: none. */
  readonly by?: string;
  /** Replaces the `runtimeContext` of the task. Default: the task keeps its own. */
  readonly runtimeContext?: Readonly<Record<string, unknown>>;
}

/**
 * An event of a task. `event` determines the type of `data`. Committed events have an `id`.
 * `started` and `delta` are live only and have none. Ignore events with unknown names: newer
 * clusters may send them.
 */
export type TaskEvent = {
  readonly [Name in TaskEventName]: {
    readonly event: Name;
    readonly id?: string;
    readonly data: TaskEventData[Name] & Readonly<Record<string, Json>>;
  };
}[TaskEventName];

export interface ExplainRequest {
  /** The message to route. */
  readonly input: string;
  /** The skills that it needs, with their weights. Default: none. */
  readonly requires?: Requirements;
}

/** An entry of the audit log: who did what, and when. */
export type AuditEntry = DeedView;
