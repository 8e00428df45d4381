/**
 * What each value of a team's `defaults` changes. A team opts into the newer behaviour of a release
 * by setting, for example, `defaults: "1.0"`. Each row below is one setting, with its value and its
 * description for each version.
 *
 * Other code reads these settings by name, and never compares versions. docs/reference/defaults.md
 * is generated from this table. The settings of a released version never change.
 */

/** The values that a team's `defaults` can have. Each includes the ones before it. */
export const DEFAULTS_VERSIONS: readonly ["0.6", ...DefaultsVersion[]] = [
  "0.6",
  "0.7",
  "0.8",
  "0.9",
  "1.0",
];
export type DefaultsVersion = "0.6" | "0.7" | "0.8" | "0.9" | "1.0";

/** What the manual describes, and what our own tests, examples and benchmarks use. */
export const NEWEST_DEFAULTS = "1.0" satisfies DefaultsVersion;

type Cell<Value> = readonly [value: Value, description: string];

/** A setting's value for a team without `defaults`, and for each version that has changed it. */
type Row<Value> = { readonly without: Cell<Value> } & {
  readonly [Version in DefaultsVersion]?: Cell<Value>;
};

const defineRow = <Value>(row: Row<Value>): Row<Value> => row;

const ROWS = {
  memberHooks: defineRow<boolean>({
    "0.6": [
      true,
      "members of an [ensemble](../agents/ensembles.md) run their hooks, and each of their rounds sees the facts that their tools have set",
    ],
    without: [
      false,
      "they run without hooks, and the log warns. Their instructions and tools follow the facts of the step's beginning",
    ],
  }),
  checksNewModels: defineRow({
    "0.9": [
      true,
      "in a rollout, a new worker first [tests each new model](../production/deploying.md#the-check-of-new-models) with a tiny request",
    ],
    without: [false, "only tasks test a new model"],
  }),
  verifiesDeployments: defineRow({
    "1.0": [
      true,
      "a new version gets in only if its [new models answer](../production/deploying.md#the-check-of-new-models) or fail transiently, and `triad deploy` first [checks the waiting tasks](../production/deploying.md#check-waiting-tasks-before-you-deploy)",
    ],
    without: [
      false,
      "only a rejected name or key keeps a version out, and only `triad deploy --check` checks the waiting tasks",
    ],
  }),
  stopsAtReplacedCalls: defineRow({
    "0.9": [
      true,
      "a [task also stops](../steps/code-changes.md) if a wait has followed an effect that is now renamed, a read with another input, or a prompt or signal that differs without an edit",
    ],
    without: [false, "such a call is made anew, and the earlier approval still counts"],
  }),
  stopsAtNewWrites: defineRow({
    "1.0": [
      true,
      "after a deployment, a [task stops](../steps/code-changes.md) before any new write at a position that it has passed, and before a new write or hand-off while the code omits a recorded write",
    ],
    without: [
      false,
      "an added write runs, even if it was split from a recorded one. The task stops only if a recorded write is also missing before the wait",
    ],
  }),
  calledAgentsRemember: defineRow<boolean>({
    "0.6": [
      true,
      "a [subagent](../agents/subagents.md#what-a-subagent-remembers) sees its own earlier rounds, for this user and this branch",
    ],
    without: [false, "it begins anew"],
  }),
  showsCalledApprovals: defineRow<boolean>({
    "0.6": [
      true,
      "a subagent's approval reaches [`useChat`](../connect/chat-pages.md) as `approval-requested`",
    ],
    without: [false, "it comes as the tool `ask`"],
  }),
  repeatsMax: defineRow<number | undefined>({
    "0.6": [5, "[`repeatsMax`](../agents/agents.md) is 5"],
    without: [undefined, "it has no limit"],
  }),
  outageWaitMs: defineRow<number>({
    "0.6": [
      3_600_000,
      "a task [waits up to an hour](../agents/outages-and-errors.md) for an unavailable service",
    ],
    without: [0, "it fails after its attempts"],
  }),
  limitsPausesInText: defineRow<boolean>({
    "0.6": [
      true,
      "[`withinMs`](../agents/models.md#add-a-fallback-model) also limits a pause within a model's text",
    ],
    without: [false, "it limits only the wait for the beginning"],
  }),
  userFileShare: defineRow<number | undefined>({
    "0.6": [0.25, "[one user's files](file-limits.md) may take a quarter of the space's limit"],
    without: [undefined, "they may take all of it"],
  }),
  editReplacesTasks: defineRow({
    "0.6": [
      true,
      "an [edit](../connect/stored-chats.md#send-edit-and-regenerate) cancels the open tasks of the messages that it replaces, and the model is told which calls stay done",
    ],
    without: [false, "they go on, and the model knows nothing of them"],
  }),
  userWaitsExpire: defineRow({
    "0.6": [
      true,
      "a wait for a chat's user or page ends with the chat's [retention](../connect/stored-chats.md#titles-and-retention)",
    ],
    without: [false, "it keeps the chat"],
  }),
  retriesUnansweredTool: defineRow({
    "0.6": [
      false,
      "a [tool that gets no answer](../agents/pay-once.md) is not called again by Triad, unless it has `onDoubt` or `readOnly`. The model reads that the outcome is unknown",
    ],
    without: [true, "it is called again at once"],
  }),
  reportsAllCalls: defineRow({
    "0.6": [
      true,
      "a model [learns of the calls](../agents/tools.md#what-a-model-knows-of-earlier-calls) of ensembles, and of subagents that have completed",
    ],
    without: [false, "it gets only their answers"],
  }),
  routesByProbability: defineRow({
    "0.6": [
      true,
      "the router's [confidence](../agents/routing.md#when-the-router-is-not-sure) is a probability, and its model sees all agents",
    ],
    without: [
      false,
      "it is a margin, by which a tie can have 0.6, and the model sees the best three",
    ],
  }),
  staffRepairsCalls: defineRow({
    "0.6": [
      true,
      "the staff is asked about a failed [undo](../steps/effects.md#undo-work-with-a-saga), and whether a call has happened",
    ],
    without: [false, "the user of a chat gets these questions too, with the service's error"],
  }),
  adaptsIncumbentBonus: defineRow({
    "0.6": [
      true,
      "the [last agent's bonus](../agents/routing.md#a-change-of-subject) adapts to how well the text can be read",
    ],
    without: [false, "it is 0.35"],
  }),
  storesToolPictures: defineRow({
    "0.6": [
      true,
      "the pictures and PDFs [of a tool's result](../agents/files.md#files-in-a-tools-result) go the way of a user's",
    ],
    without: [false, "the provider gets their bytes as they are"],
  }),
  storesWorkspaceChanges: defineRow({
    "0.6": [
      true,
      "a [workspace](../agents/workspace.md#what-happens-to-the-files) stores only the paths that have changed",
    ],
    without: [false, "each change stores the list of all paths, which workers of 0.5.0 can read"],
  }),
  describesShellLimits: defineRow({
    "0.6": [
      true,
      "the tool `bash` says what the [simulated shell](../agents/workspace.md#the-simulated-shell) lacks",
    ],
    without: [false, "the model learns that when a command fails"],
  }),
  mcpScope: defineRow<"step" | "conversation">({
    "0.6": [
      "conversation",
      "an [MCP session](../agents/mcp-tools.md#keep-a-session) lasts for its conversation",
    ],
    without: ["step", "it lasts for a step"],
  }),
  asksPickedModel: defineRow({
    "0.8": [
      true,
      "a [picked model](../agents/models.md#pick-a-model-for-each-request) is asked as it is, with its own price and only its own `fallbacks`. If the key of an unlisted object is refused, the task fails",
    ],
    without: [
      false,
      "the model of a hook is replaced by the listed one of that name, and the rest of the list are its fallbacks. `turn.model(other)` has the agent's price, and waits for the operator",
    ],
  }),
  routeOwnsHistory: defineRow({
    "0.8": [
      true,
      "with `streamChat`, [the route's messages are the history](../connect/stream-chat.md#shape-the-history). A call has one id, its input streams, a stop at a tool adds no text, and a fact that is `undefined` is removed",
    ],
    without: [
      false,
      "the model reads Triad's copy, and any changed message of the user is an edit. The page gets other ids, whole inputs, and the last result as text. Such a fact stays",
    ],
  }),
  rememberKeepsCache: defineRow({
    "0.8": [true, "a new fact of [`remember`](../agents/memory.md) keeps the provider's cache"],
    without: [false, "it changes the beginning of the next request"],
  }),
  usersEditCalls: defineRow({
    "0.7": [
      false,
      "a user says only yes or no to an approval, unless the tool has [`userMayEdit`](../agents/human-in-the-loop.md#edit-a-call-before-approving-it)",
    ],
    without: [true, "whoever may answer can also change the arguments"],
  }),
  showsSdkParts: defineRow({
    "0.7": [
      true,
      "a [page](../connect/chat-pages.md#reasoning-sources-data-and-subagents) gets a dynamic tool as `dynamic-tool`, and the calls of a provider's tools",
    ],
    without: [false, "behind `chatHandler`, it gets `tool-NAME`, and none of a provider's calls"],
  }),
  keepsChats: defineRow({
    "0.7": [
      true,
      "a stored chat [stays](../connect/stored-chats.md#titles-and-retention) until it is deleted, or until `chats.retention`",
    ],
    without: [false, "without `chats.retention`, it goes after the cluster's `--retention`"],
  }),
  removesRestingChats: defineRow({
    "0.8": [
      true,
      "a shorter [`chats.retention`](../connect/old-chats.md#shorten-the-retention) also reaches resting chats, after a week",
    ],
    without: [false, "it applies to a chat from its next message on"],
  }),
  checksReasons: defineRow({
    "0.7": [
      true,
      'the reason of a refused approval passes the input guardrails, unless the tool has `answeredBy: "staff"`',
    ],
    without: [false, "no guardrail reads it. So a team with guardrails gets no reason from a page"],
  }),
  waitsForAccess: defineRow({
    "0.7": [
      true,
      "a task [waits for the operator](../agents/outages-and-errors.md) if a model that has worked refuses the key or the credit, and tries other workers",
    ],
    without: [false, "it fails, and its work is undone"],
  }),
  takesEnvFileToken: defineRow({
    "0.7": [true, "`triad start` uses the token in [`.env`](configuration.md#the-file-env)"],
    without: [false, "it runs without that token, and the log warns"],
  }),
  deletedChatKeepsSignals: defineRow({
    "0.7": [true, "deleting a chat removes no [signal](../agents/signals.md)"],
    without: [false, "it removes those for which the chat has waited, also for other users"],
  }),
  throwsRecordedErrors: defineRow({
    "0.7": [
      true,
      "a failed effect throws [the same plain error](../steps/effects.md#catch-an-error) in the first start and in a replay",
    ],
    without: [false, "the first start gets the original error, so `instanceof` works only there"],
  }),
  waitsForContextKey: defineRow({
    "0.7": [
      true,
      "a task waits if its worker lacks the [key of its `runtimeContext`](../production/secrets.md#the-context-key), and nothing is undone",
    ],
    without: [false, "it fails, and its work is undone"],
  }),
  bypassesFetch: defineRow({
    "0.7": [
      true,
      "[named models](../agents/models.md) are called through the dispatcher of `fetch`, which costs less",
    ],
    without: [false, "they are called with `fetch`"],
  }),
  drawsAmongAgents: defineRow({
    "0.7": [
      true,
      "among [agents with the same job](../agents/routing.md#several-agents-for-one-job), the latest results and the free places of their models decide, and a loser is tried again",
    ],
    without: [false, "only declared skills count, and only new agents are tried"],
  }),
  followsMatrix: defineRow({
    "0.8": [
      true,
      "only the [capability matrix](../agents/routing.md#how-the-matrix-chooses) and the load choose among the agents of a job, and ratings count before time",
    ],
    without: [
      false,
      'speed counts nearly as much as ratings, and there is no `ratingWeight`. With `"0.7"`, the last dozen attempts decide, of which one user has at most five',
    ],
  }),
  jobsAreSkills: defineRow({
    "0.8": [
      true,
      "[a job is a declared skill](../agents/routing.md#several-agents-for-one-job). `entry`, `handoffs` and `calls` may name one. Failover needs one, and also works in a running chat",
    ],
    without: [
      false,
      "equal descriptions make one job, and those fields name agents. Failover takes the agent with the most similar skills, one with the same description, or the router's next choice. It replaces no agent that keeps a conversation or got a transfer",
    ],
  }),
  readsClosings: defineRow({
    "0.8": [
      true,
      'after ["Anything else?"](../agents/routing.md#a-change-of-subject), a clear request goes to its own agent',
    ],
    without: [false, "the last agent keeps its bonus, and any question mark raises it"],
  }),
  detectsShortMessages: defineRow({
    "0.7": [
      true,
      "[greetings and short replies](../agents/routing.md#greetings-and-short-replies) need no decision of the router, and the reply to a question tends to stay with the agent that asked",
    ],
    without: [false, "a greeting can go to the fallback, and its agent has the bonus afterwards"],
  }),
  endsRouterQuestion: defineRow({
    "0.7": [
      true,
      "the user's next message ends [the router's question](../agents/routing.md#when-the-router-is-not-sure)",
    ],
    without: [false, "it stays open for a day, and then the chat gets `words.sorry`"],
  }),
  allowsLargeValues: defineRow({
    "0.8": [
      true,
      "an input, a history, a question, an answer or a signal may have [4 MiB](../agents/sizes.md), facts have only their limit of 256 KiB, and an approval shows all arguments",
    ],
    without: [
      false,
      "a request or an answer may have 128 KiB, a signal 64 KiB, and a question 8,192 characters. A step may set 128 KiB of facts, and a tool 64 KiB. An approval's text has 2,000 characters of the arguments",
    ],
  }),
  sharesCallerContext: defineRow({
    "0.8": [
      true,
      "a [subagent](../agents/subagents.md) gets all messages and facts of its caller, and `turn.fanOut` passes no messages",
    ],
    without: [
      false,
      "each call passes the last 15 messages, within 16 KiB, and 32 KiB of facts. The subagent is told what is left out",
    ],
  }),
  fillsContext: defineRow({
    "0.8": [
      true,
      "[only `contextTokens` shortens](../agents/sizes.md#what-a-model-reads) what a model reads, and a message that is larger fails before the call",
    ],
    without: [
      false,
      "a template has at most 8,192 tokens of history and 2,048 of facts, and a score's judge 16,000 characters of a text. A task's own message is sent whatever its size",
    ],
  }),
  mergesFacts: defineRow({
    "0.7": [
      true,
      "[parallel changes of a fact](../agents/tools.md#parallel-changes-of-a-fact) are merged, or the model is told that they could not be",
    ],
    without: [false, "the later change wins, and only the log warns"],
  }),
  timesEachCall: defineRow({
    "0.8": [
      true,
      "a tool or an effect [has its own clock](../agents/workflows.md#time-limits), and a step's `timeoutMs` counts from its last result. No repeat starts beside a call that still runs",
    ],
    without: [
      false,
      "the agent's `timeoutMs` limits a whole step or round, and cuts off its calls",
    ],
  }),
  slowsBusyStreams: defineRow({
    "0.8": [
      true,
      "[live text](model-limits.md#the-pace-of-live-text) comes in larger pieces while a thread has more than 10 streams, down to 5 pieces a second",
    ],
    without: [false, "it comes in up to 20 pieces a second, however busy the thread is"],
  }),
  joinsEmittedText: defineRow({
    "0.8": [true, "texts of `turn.emit` have the same pace, so one event may hold several of them"],
    without: [false, "each is sent at once"],
  }),
  stepTimeoutMs: defineRow({
    "0.8": [300_000, "the `timeoutMs` of a hand-written step is 5 minutes"],
    without: [60_000, "it is 1 minute"],
  }),
  modelCallsMax: defineRow<number | undefined>({
    "0.8": [
      1_000,
      "a step makes at most 1,000 model calls, unless it has [`modelCallsMax`](../agents/workflows.md#time-limits)",
    ],
    without: [undefined, "only its time and the limit of effects end it"],
  }),
  ordersCalls: defineRow({
    "0.8": [
      true,
      "the calls of a round [start in order](../agents/tools.md#parallel-changes-of-a-fact), and wait for one that has read `facts`. If changes still collide, the call that ends last wins",
    ],
    without: [
      false,
      'they all see the facts from before the round. `"0.7"` merges two changes if one only appends to a list or adds fields',
    ],
  }),
  listsRecentCalls: defineRow({
    "0.8": [
      true,
      "an approval's question [lists the recent calls](../agents/tools.md#prevent-duplicate-calls) of its tool, and says whether the key is the same",
    ],
    without: [
      false,
      "it does so only if a call without a result may have happened. `recentCalls` always has them",
    ],
  }),
  retriesInPlace: defineRow({
    "0.9": [
      true,
      "after a passing error, a step's effect, an undo or a remote call is tried again for about a minute. A `catch` runs only then, and SQL or SMTP in the same effect repeats too",
    ],
    without: [false, "the step gets the first error, and an undo has three tries"],
  }),
  handlesUnknownErrors: defineRow({
    "1.0": [
      true,
      'an [error that Triad does not recognize](../agents/retries.md) gets a minute of retries if the step does not catch it. With `onDoubt: "ask"`, an operator is asked before `catch` or the model gets it',
    ],
    without: [
      false,
      'the step gets three quick attempts. With `"ask"`, `catch` or the model gets the error first, and an operator is asked only before the next attempt',
    ],
  }),
  resumesChatWork: defineRow({
    "1.0": [
      true,
      "a [chat agent](../connect/chat-agents.md) also records the calls inside its tools, and finishes a title and `turn.effect` after Stop. `chats.resume` returns the whole message, and a finished one only with `answerTo`",
    ],
    without: [
      false,
      "a restart repeats all the work of an unfinished tool, Stop ends every call, and `chats.resume` also returns the last finished answer, and starts at the last click",
    ],
  }),
  keepsRejectedAnswer: defineRow({
    "0.9": [true, "a step's plain `Error` leaves a model's answer recorded"],
    without: [false, "the next attempt asks the model again"],
  }),
  releasesEndedStarts: defineRow({
    "0.9": [
      true,
      "a step's open calls also reject when it has returned, waits out an outage, or is undone while it waits, so `catch` and `finally` run",
    ],
    without: [false, "they stay pending, and a shared limiter around them stays taken"],
  }),
  overtakesWaitingCalls: defineRow({
    "0.9": [true, "a tool that waits for a time or a subagent holds no other call back"],
    without: [false, "it does if it has read the facts"],
  }),
  failsOverForCustomersKey: defineRow({
    "0.9": [false, "a customer's key that is refused or at its limit starts no failover"],
    without: [true, "another agent takes over, perhaps with your key"],
  }),
  repeatsApprovedCall: defineRow({
    "0.7": [
      false,
      "an approved call that is cut off by a crash has an [unknown outcome](../agents/pay-once.md). Another try has the same `key`, and needs another yes",
    ],
    without: [true, "it is made again without a question"],
  }),
};

export type Defaults = {
  readonly [Name in keyof typeof ROWS]: (typeof ROWS)[Name]["without"][0];
};

/** The cell of the newest version that has one, among the first `count` versions. */
function findCell(row: Row<unknown>, count: number): Cell<unknown> {
  const cells = DEFAULTS_VERSIONS.slice(0, count).map((version) => row[version]);
  return cells.findLast((cell) => cell !== undefined) ?? row.without;
}

function readSettings(version?: DefaultsVersion): Defaults {
  const count = version === undefined ? 0 : DEFAULTS_VERSIONS.indexOf(version) + 1;
  const settings = Object.entries(ROWS).map(([name, row]) => [name, findCell(row, count)[0]]);
  return Object.freeze(Object.fromEntries(settings));
}

const SETTINGS = {
  without: readSettings(),
  "0.6": readSettings("0.6"),
  "0.7": readSettings("0.7"),
  "0.8": readSettings("0.8"),
  "0.9": readSettings("0.9"),
  "1.0": readSettings("1.0"),
};

/** @param source a team's manifest, or the definition of a team or of one of its agents */
export function getDefaults(
  source: { readonly defaults?: DefaultsVersion | undefined } | undefined,
): Defaults {
  return SETTINGS[source?.defaults ?? "without"];
}

/** For each setting that this version changes: what a team does with it, and what before. */
export function describeDefaults(version: DefaultsVersion): readonly (readonly string[])[] {
  const earlierCount = DEFAULTS_VERSIONS.indexOf(version);
  return Object.values(ROWS).flatMap((row) => {
    const cell = row[version];
    return cell === undefined ? [] : [[cell[1], findCell(row, earlierCount)[1]]];
  });
}
