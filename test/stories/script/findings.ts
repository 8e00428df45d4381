/** Small stories that have shown a fault, by what must hold in them. CI plays them all. */
import type { Action, Call, Job, Message, Story } from "./story.ts";

let jobs = 100;

/** Each argument has the calls of one round. */
export const job = (...rounds: readonly (readonly Call[])[]): Job => ({
  id: `job${jobs++}`,
  rounds: rounds.map((calls) => ({ calls })),
});

/** Its task fails after the last round. */
export const failing = (work: Job): Job => ({ ...work, fault: "fatal" });

const inBackground = (work: Job): Job => ({ ...work, isBackground: true });

export const say = (work: Job, options: Partial<Message> & { at?: number } = {}): Action => ({
  do: "say",
  job: work,
  ...options,
});

export const FINDINGS: Readonly<Record<string, Story>> = {
  "a lookup and a payment that share a limit both end": {
    channel: "tasks",
    tools: {
      pay1: { readOnly: true, notesSource: true, isLimited: true },
      pay2: { isLimited: true },
    },
    actions: [say(job(["pay1", "pay2"]))],
  },
  "an approved payment that conflicts with a later message is paid once": {
    channel: "tasks",
    repeats: "atOnce",
    tools: {
      pay1: { setsFacts: true, approval: "staff" },
      pay2: { setsFacts: true, notesCall: true, approval: "staff" },
      pay3: { setsFacts: true, notesCall: true },
    },
    actions: [say(job(["pay1", "pay2"])), say(job(["pay3"]))],
  },
  "a payment whose round has waited loses no item of a later message": {
    channel: "tasks",
    repeats: "atOnce",
    tools: {
      pay1: { setsFacts: true, undo: "works" },
      pay2: { approval: "staff" },
      pay3: { setsFacts: true },
    },
    actions: [say(job(["pay1", "pay2"])), say(job(["pay3"]))],
  },
  "parallel subagents both add to a list of their user": {
    channel: "tasks",
    isGuarded: true,
    repeats: "atOnce",
    tools: {
      pay1: { setsFacts: true, isPrivate: true },
      pay2: { setsFacts: true, isPrivate: true },
    },
    actions: [say(job([job(["pay1"]), job(["pay2"])]))],
  },
  "a lookup is repeated although its first request is stuck": {
    channel: "tasks",
    tools: { pay1: { readOnly: true, bank: "hangs", ignoresSignal: true } },
    actions: [say(job(["pay1"]))],
  },
  "lookups that note their sources run once each": {
    channel: "tasks",
    tools: { pay1: { readOnly: true, notesSource: true } },
    actions: [say(job(["pay1", "pay1", "pay1"]))],
  },
  "the question about a lost receipt outlives its task": {
    channel: "tasks",
    tools: { pay1: { bank: "gatewayFails", onDoubt: "ask" } },
    actions: [say(job(["pay1"])), { do: "cancel" }, say(job(["pay1"]))],
  },
  "nobody is asked about a reported refusal": {
    channel: "tasks",
    tools: { pay1: { bank: "refuses", reportsErrors: true, onDoubt: "ask" } },
    actions: [say(job(["pay1"]))],
  },
  "a second order with the first one's key is told as such": {
    channel: "tasks",
    tools: { pay1: { bank: "gatewayFails" } },
    actions: [say(job(["pay1"])), say(job(["pay1"]))],
  },
  "a repeat keeps the key that another message has used meanwhile": {
    channel: "tasks",
    repeats: "atOnce",
    tools: { pay1: { once: true, bank: "drops" }, pay2: { approval: "staff" } },
    actions: [say(job(["pay1", "pay2"])), say(job(["pay1"]))],
  },
  "a payment that pauses for its next try frees its place for a lookup": {
    channel: "tasks",
    tools: {
      pay1: { bank: "dropsTwice", retries: true, setsFacts: true, isLimited: true },
      pay2: { readOnly: true, notesSource: true, isLimited: true },
    },
    actions: [say(job(["pay1", "pay2", "pay2", "pay2"]))],
  },
  "an approved workflow ends in the page": {
    channel: "storedChat",
    tools: { pay1: { kind: "workflow", approval: "user" } },
    actions: [say(job(["pay1"]))],
  },
  "a click is sent after another called agent has ended": {
    channel: "storedChat",
    tools: { pay1: { approval: "user" }, pay2: {} },
    actions: [say(job([job([job(["pay1"]), job(["pay2"], ["pay2"])])]))],
  },
  "what a called agent pays between two waits is told": {
    channel: "tasks",
    tools: { pay1: { approval: "staff" }, pay2: {}, pay3: { awaitsSignal: true } },
    actions: [
      say(job([job(["pay1"], ["pay2"], ["pay3"])])),
      say(job()),
      { do: "answer" },
      say(job()),
    ],
  },
  "a result that another agent has reused stays when its maker fails": {
    channel: "tasks",
    tools: {
      pay1: { once: true, undo: "works" },
      pay2: { approval: "staff" },
      pay3: { awaitsSignal: true },
    },
    actions: [
      say(job([failing(job(["pay1"], ["pay2"])), job(["pay3"], ["pay1"])])),
      { do: "signal" },
    ],
  },
  "a call with `once` waits for an equal call whose tool asks a person": {
    channel: "tasks",
    tools: { pay1: { once: true, asks: "staff" } },
    actions: [say(job([job(["pay1"]), job(["pay1"])]))],
  },
  "a tool that catches a gateway's error pays once when its model repeats it": {
    channel: "tasks",
    repeats: "atOnce",
    tools: { pay1: { catchesErrors: true, bank: "gatewayFails" } },
    actions: [say(job(["pay1"]))],
  },
  "a payment without a key is not repeated after a lost response": {
    channel: "tasks",
    tools: { pay1: { kind: "workflow", ignoresKey: true, bank: "drops" } },
    actions: [say(job(["pay1"]))],
  },
  "a tool that catches the 409 of its own interrupted payment keeps its key": {
    channel: "tasks",
    repeats: "atOnce",
    tools: { pay1: { catchesErrors: true, bank: "hangs" } },
    actions: [say(job(["pay1"])), { do: "kill", at: 2 }],
  },
  "a model's repeat of a payment without a key is a second payment to undo": {
    channel: "tasks",
    repeats: "atOnce",
    tools: { pay1: { ignoresKey: true, undo: "works", bank: "drops" } },
    actions: [say(failing(job(["pay1"])))],
  },
  "an approved workflow does not repeat its payment without a key": {
    channel: "tasks",
    tools: { pay1: { kind: "workflow", approval: "anybody", ignoresKey: true, bank: "drops" } },
    actions: [say(job(["pay1"]))],
  },
  "a member that reuses two results has each change of facts once": {
    channel: "tasks",
    tools: { pay1: { setsFacts: true }, pay2: { setsFacts: true } },
    actions: [say(job(["pay1", "pay2"]), { ensemble: "majority" })],
  },
  "a payment that the subagents of two members share is undone if both fail at once": {
    channel: "tasks",
    tools: { pay1: { undo: "works" } },
    actions: [say(job([failing(job(["pay1"]))]), { ensemble: "majority" })],
  },
  "another attempt of an approved payment without a key asks an operator": {
    channel: "tasks",
    tools: { pay1: { approval: "user", ignoresKey: true, bank: "drops", failsStep: true } },
    actions: [say(job(["pay1"]))],
  },
  "long results of members leave the writer its message": {
    channel: "tasks",
    tools: { pay1: { isLong: true }, pay2: { isLong: true } },
    actions: [say(job(["pay1"], ["pay2"], ["pay1"]), { ensemble: "merge" })],
  },
  "another task's summary leaves a waiting task its message": {
    channel: "tasks",
    tools: { pay1: { approval: "staff" }, pay2: { isLong: true } },
    actions: [
      say(job(["pay1"])),
      say(job(["pay2"], ["pay2", "pay2"], ["pay2", "pay2", "pay2"], ["pay2"], ["pay2", "pay2"])),
    ],
  },
  "Stop ends a call that waits for its approval": {
    channel: "storedChat",
    tools: { pay1: { approval: "user" } },
    actions: [say(job(["pay1"])), { do: "cancel" }],
  },
  "a call reads as undone only once the staff has undone it": {
    channel: "tasks",
    tools: { pay1: { undo: "fails" } },
    actions: [say(job(["pay1"])), { do: "cancel", at: 3 }, say(job())],
  },
  "the deletion of a chat waits for its undo": {
    channel: "storedChat",
    tools: { pay1: { undo: "works" }, pay2: { approval: "user" } },
    actions: [say(job(["pay1"], ["pay2"])), { do: "delete" }],
  },
  "an ensemble whose last member waits for a person lets the next message in": {
    channel: "tasks",
    tools: { pay1: { approval: "staff" } },
    actions: [say(job(["pay1"]), { ensemble: "merge" }), { do: "answer" }, say(job())],
  },
  "a call that two members share is undone once": {
    channel: "tasks",
    tools: { pay1: { once: true, undo: "works", bank: "dropsTwice", failsStep: true } },
    actions: [say(failing(job(["pay1"])), { ensemble: "majority" })],
  },
  "an approved call that a kill cuts off needs another yes": {
    channel: "tasks",
    tools: { pay1: { approval: "user" } },
    actions: [say(job(["pay1"])), { do: "answer" }, { do: "kill", at: 1 }],
  },
  "a gateway's error does not repeat a call over MCP": {
    channel: "tasks",
    tools: { pay1: { kind: "mcp", bank: "gatewayFails" } },
    actions: [say(job(["pay1"]))],
  },
  "a workflow's lost response is no failure, and its repeat has the same key": {
    channel: "tasks",
    tools: { pay1: { kind: "workflow", bank: "dropsTwice" } },
    actions: [say(job(["pay1"], ["pay1"]))],
  },
  "an approval is taken together with a result of the page": {
    channel: "keptChat",
    tools: { pay1: { approval: "user" }, pay2: { kind: "browser" } },
    actions: [say(job(["pay1", "pay2"]))],
  },
  "a chat continues after its question's task was cancelled": {
    channel: "completions",
    tools: { pay1: { approval: "user" } },
    actions: [say(job(["pay1"])), { do: "read" }, { do: "cancel" }],
  },
  "an undo that takes another call's item out of the cart says so": {
    channel: "tasks",
    tools: { pay1: { setsFacts: true }, pay2: { setsFacts: true, undo: "works" } },
    actions: [say(failing(job(["pay1", "pay2"]))), { do: "retry" }],
  },
  "an edit is told of a payment that the undo of a called agent has left": {
    channel: "storedChat",
    tools: { pay1: {}, pay2: { undo: "works" } },
    actions: [say(failing(job([job(["pay1", "pay2"])]))), { do: "edit", job: job() }],
  },
  "a typed message answers one of two calls of the page, and the other is shown": {
    channel: "keptChat",
    tools: { pay1: { kind: "browser" }, pay2: { approval: "staff" } },
    actions: [say(job(["pay1", "pay1", "pay2"])), { do: "disconnect", at: 1 }, say(job())],
  },
  "a round that is retried after an undo has its message, and repeats no call with `once`": {
    channel: "tasks",
    tools: {
      pay1: { undo: "works", isLong: true },
      pay2: { once: true, isLong: true, bank: "hangs", failsStep: true },
      pay3: { once: true, approval: "user", undo: "works", bank: "dropsTwice", failsStep: true },
      pay4: { approval: "anybody", isLong: true },
    },
    actions: [
      say(job(["pay1"], ["pay1", "pay1", "pay1"], ["pay2", "pay3", "pay3"])),
      say(job(["pay4", "pay2"]), { whenBusy: "steer" }),
      { do: "finish" },
      { do: "retry" },
    ],
  },
  "the subagent of a cancelled task is not retried": {
    channel: "tasks",
    tools: { pay1: { undo: "works" }, pay2: { approval: "user" } },
    actions: [
      say(job([failing(job(["pay1"])), job(["pay1"], ["pay2"])])),
      say(job(), { whenBusy: "interrupt" }),
      { do: "retry", startsOver: true },
    ],
  },
  "a repeat that has only asked a person keeps the doubt for its undo": {
    channel: "tasks",
    tools: { pay1: { asks: "staff", undo: "works", bank: "drops" } },
    actions: [say(job(["pay1"], ["pay1"])), { do: "answer" }, { do: "cancel" }],
  },
  "a reused result of a call that wrote to a user's memory stays private": {
    channel: "tasks",
    isGuarded: true,
    tools: { pay1: { once: true, isPrivate: true } },
    actions: [say(job(["pay1"], ["pay1"]), { user: "bob" })],
  },
  "a retried task learns of a payment after an edit of the first message": {
    channel: "storedChat",
    tools: { pay1: { readOnly: true }, pay2: {} },
    actions: [
      say(failing(job(["pay1"]))),
      { do: "edit", job: job(["pay2"]) },
      { do: "retry", startsOver: true },
    ],
  },
  "a tool whose long question is stored as a body keeps its key": {
    channel: "tasks",
    hasLargeValues: true,
    repeats: "atOnce",
    tools: {
      pay1: { approval: "anybody", asks: "anybody", bank: "gatewayFails" },
      pay2: { approval: "anybody", asks: "inChat", undo: "works", bank: "dropsTwice" },
    },
    actions: [say(job(["pay1", "pay2"]))],
  },
  "a subagent that was cancelled before a retry does not block the next message": {
    channel: "tasks",
    tools: {
      pay1: { undo: "works", bank: "dropsTwice", wrapsErrors: true, failsStep: true },
      pay2: { approval: "staff" },
      pay3: { bank: "declines", failsStep: true },
    },
    actions: [
      say(job([job(["pay1", "pay2"]), "pay3"])),
      { do: "finish" },
      { do: "retry", startsOver: true },
      say(job()),
    ],
  },
  "a smaller request names the payments of an edited message": {
    channel: "storedChat",
    tools: { pay1: {}, pay2: {} },
    actions: [say(job(["pay1"])), { do: "edit", job: failing(job(["pay2"])) }],
  },
  "an edited payment without an answer is repeated with its key in the next message": {
    channel: "tasks",
    repeats: "later",
    tools: { pay1: { approval: "staff", isEdited: true, bank: "gatewayFails", wrapsErrors: true } },
    actions: [say(job(["pay1"])), { do: "finish" }, say(job())],
  },
  "a chat agent's model learns that a second order would share the key of a lost one": {
    channel: "ownRoute",
    place: "chatTool",
    tools: { pay1: { bank: "drops" } },
    actions: [say(job(["pay1"], ["pay1"]))],
  },
  "a payment beside a call in doubt is made once": {
    channel: "tasks",
    tools: { pay1: { kind: "mcp" }, pay2: { kind: "mcp", bank: "drops" }, pay3: {} },
    actions: [say(job(["pay1"], ["pay2", "pay3"]))],
  },
  "three parallel additions to a cart give three items": {
    channel: "tasks",
    tools: { pay1: { setsFacts: true } },
    actions: [say(job(["pay1", "pay1", "pay1"]))],
  },
  "an old note about a call never follows its correction": {
    channel: "ownRoute",
    tools: {
      pay1: {},
      pay2: { approval: "anybody" },
      pay3: {},
      pay4: {},
      pay5: { approval: "anybody" },
      pay6: { approval: "staff" },
    },
    actions: [
      say(job([job(["pay1"], [job(["pay2"])]), "pay3"])),
      say(job(["pay4"]), { at: 4 }),
      say(job()),
      { do: "edit", job: job(), at: 3, which: 1 },
      { do: "regenerate", which: 1 },
      { do: "edit", job: job(["pay5", "pay6"]), at: 4, which: 1 },
    ],
  },
  "a note about a subagent does not stand for a payment that the route has dropped": {
    shape: "withNotes",
    channel: "ownRoute",
    tools: { pay1: { kind: "mcp" }, pay2: { kind: "workflow", asks: "staff" } },
    actions: [say(job([job(["pay1"]), "pay2"])), say(job())],
  },
  "a waiting task learns of a payment by a retried task that an edit had replaced": {
    channel: "storedChat",
    tools: { pay1: { undo: "works" }, pay2: { approval: "user" } },
    actions: [
      say(failing(job(["pay1"]))),
      { do: "edit", job: job(["pay2"]) },
      { do: "retry", startsOver: true },
    ],
  },
  "Regenerate after Stop is no second order to a chat agent": {
    channel: "ownRoute",
    place: "chatTool",
    tools: { pay1: {} },
    actions: [say(job(["pay1"])), { do: "cancel", at: 2 }, { do: "regenerate" }],
  },
  "an operator is asked about a chat agent's approved payment in the task that made it": {
    channel: "ownRoute",
    place: "chatTool",
    tools: { pay1: { approval: "anybody", onDoubt: "ask", bank: "gatewayFails", isNested: true } },
    actions: [say(job(["pay1"]))],
  },
  "a task is undone although its start of a background task has not begun": {
    channel: "tasks",
    tools: { pay1: { undo: "works" } },
    actions: [say(job(["pay1", { ...job(), isBackground: true }])), { do: "cancel", at: 2 }],
  },
  "a patch stays false beside a call whose backoff has outlasted a deployment": {
    channel: "tasks",
    place: "step",
    tools: {
      pay1: { kind: "workflow" },
      pay2: { kind: "workflow", edit: "patched", wrapsErrors: true, reportsErrors: true },
    },
    actions: [say(job(["pay1", "pay2"])), { do: "deploy", at: 2 }, { do: "deploy", at: 1 }],
  },
  "a patch stays false beside a call that has waited for its limit": {
    channel: "tasks",
    place: "step",
    tools: {
      pay1: { kind: "workflow", isLimited: true, bank: "drops" },
      pay2: { kind: "workflow", edit: "patched" },
    },
    actions: [say(job(["pay1", "pay1", "pay1", "pay2"])), { do: "deploy", at: 6 }],
  },
  "a stream does not end for a question that the code no longer asks": {
    channel: "storedChat",
    tools: { pay1: { kind: "workflow", sleeps: true, priceRises: 2 } },
    actions: [say(job(["pay1", "pay1"]))],
  },
  "a caller learns of a subagent's undone payment beside a write that stays": {
    channel: "tasks",
    tools: { pay1: { kind: "workflow", edit: "addedWrite", undo: "works" } },
    actions: [
      { do: "deploy" },
      say(job([job([failing(job(["pay1"]))])])),
      { do: "finish" },
      say(job()),
    ],
  },
  "an undo ends although its replay gets the error that has failed the step": {
    channel: "tasks",
    place: "wrapped",
    tools: { pay1: { undo: "works" }, pay2: { bank: "refuses", failsStep: true } },
    actions: [say(job(["pay1", "pay1", "pay2"]))],
  },
  "a report into an older version of a chat knows the payments of the newer one": {
    channel: "storedChat",
    tools: { pay1: { kind: "workflow", awaitsSignal: true }, pay2: {} },
    actions: [
      say(job([{ ...job(["pay1"]), isBackground: true }])),
      { do: "edit", job: job(["pay2"]) },
    ],
  },
  "the facts of a tool with effect: false stay beside an undone call": {
    channel: "tasks",
    tools: {
      pay1: { kind: "workflow", setsFacts: true, undo: "works" },
      pay2: { kind: "workflow", setsFacts: true },
    },
    actions: [say(failing(job(["pay1", "pay2"]))), { do: "retry" }],
  },
  "a model's repeat keeps the key of a payment that a deployment has changed": {
    channel: "tasks",
    repeats: "atOnce",
    tools: {
      pay1: { kind: "workflow", edit: "otherInput", bank: "drops", wrapsErrors: true },
      pay2: { awaitsSignal: true },
    },
    actions: [say(job(["pay1", "pay2"])), { do: "deploy" }],
  },
  "a chat agent's repeat keeps the key of an inner tool that a deployment has renamed": {
    channel: "ownRoute",
    place: "chatTool",
    repeats: "later",
    tools: { pay1: { bank: "drops", isNested: true, edit: "renamed" } },
    actions: [say(job(["pay1"])), { do: "deploy" }, say(job())],
  },
  "a lookup that notes its source ends beside a tool whose question has changed": {
    channel: "storedChat",
    tools: {
      pay1: { kind: "workflow", approval: "staff", priceRises: 1 },
      pay2: { priceRises: 2 },
      pay3: { approval: "user", readOnly: true, notesSource: true },
    },
    actions: [say(job(["pay1", "pay2", "pay3"])), say(job())],
  },
  "so does the repeat of an inner tool that the deployment has interrupted": {
    channel: "ownRoute",
    place: "chatTool",
    repeats: "atOnce",
    tools: { pay1: { isNested: true, edit: "renamed" } },
    actions: [say(job(["pay1"])), { do: "deploy", at: 2 }],
  },
  "and its second repeat, after a message has interrupted the first": {
    channel: "ownRoute",
    place: "chatTool",
    repeats: "atOnce",
    interrupts: true,
    tools: { pay1: { isNested: true, edit: "renamed" } },
    actions: [say(job(["pay1"])), { do: "deploy", at: 3 }, { ...say(job()), at: 4 }],
  },
  "a chat agent's model learns that an interrupted call shares its key": {
    channel: "ownRoute",
    place: "chatTool",
    interrupts: true,
    tools: { pay1: {}, pay2: {} },
    actions: [say(job(["pay1"])), say(job(["pay2"], ["pay1"]), { at: 2 })],
  },
  "a payment that a retry makes again after an undo by hand is undone again": {
    channel: "tasks",
    place: "wrapped",
    tools: {
      pay1: { kind: "workflow", undo: "fails", awaitsSignal: true },
      pay2: { approval: "user", failsStep: true, bank: "refuses" },
    },
    actions: [
      say(job([job(["pay1"]), "pay2"])),
      { do: "answer" },
      { do: "finish" },
      { do: "retry" },
    ],
  },
  "the outdated answers to one question don't count against the next": {
    channel: "tasks",
    tools: {
      pay1: { kind: "workflow", priceRises: 2 },
      pay2: { kind: "workflow", priceRises: 2, failsStep: true },
    },
    actions: [say(job(["pay1"], ["pay2"]), { ensemble: "first" })],
  },
  "a tool that an edit has stopped after its end stays one call": {
    channel: "tasks",
    tools: {
      pay1: { kind: "workflow", edit: "addedWrite", undo: "works" },
      pay2: { approval: "user" },
      pay3: {},
    },
    actions: [
      say(failing(job(["pay1", "pay2"]))),
      { do: "deploy" },
      { do: "finish" },
      say(failing(job(["pay3"]))),
    ],
  },
  "a second retry does not reuse a response of the first in another round": {
    channel: "tasks",
    place: "generate",
    tools: { pay1: { undo: "works" }, pay2: {}, pay3: { bank: "refuses", failsStep: true } },
    actions: [
      say(job(["pay1", "pay2"], ["pay3"])),
      { do: "retry", startsOver: true },
      { do: "retry", startsOver: true },
    ],
  },
  "a repeat in a new task keeps the key of a payment on a patch's old path": {
    channel: "tasks",
    repeats: "later",
    tools: {
      pay1: { approval: "user" },
      pay2: { kind: "workflow", edit: "patched", bank: "dropsTwice" },
    },
    actions: [say(job(["pay1"], ["pay2"])), { do: "deploy" }, { do: "finish" }, say(job())],
  },
  "a round's text is streamed once although edited code runs it twice": {
    channel: "storedChat",
    tools: {
      pay1: { kind: "workflow", sleeps: true },
      pay2: { kind: "workflow", edit: "addedWrite", asks: "user" },
    },
    actions: [say(job(["pay1", "pay2"])), { do: "deploy" }],
  },
  "an answer about an added write does not let a renamed one pay again": {
    channel: "tasks",
    place: "step",
    tools: {
      pay1: { kind: "workflow", edit: "addedWrite" },
      pay2: { kind: "workflow", edit: "renamed" },
    },
    actions: [say(job(["pay1", "pay2"])), { do: "deploy", at: 2 }, { do: "answer", which: 1 }],
  },
  "an undo does not restore a user's fact that another task has undone": {
    channel: "tasks",
    isGuarded: true,
    tools: {
      pay1: { undo: "works", isPrivate: true },
      pay2: { approval: "user" },
    },
    actions: [
      say(job(["pay1"], ["pay2"])),
      say(job(["pay1"], ["pay2"]), { isElsewhere: true }),
      { do: "cancel" },
      { do: "cancel" },
    ],
  },
  "keep gives a changed write its own record, and not that of a parallel one": {
    channel: "tasks",
    place: "step",
    tools: {
      pay1: { kind: "workflow", awaitsSignal: true, sleeps: true, edit: "otherInput" },
      pay2: { kind: "workflow", edit: "addedWrite" },
    },
    actions: [say(job(["pay1", "pay2"])), { do: "deploy" }, { do: "deploy" }],
  },
  "the second pass of an undo does not hand on a call that the first has undone": {
    channel: "tasks",
    tools: {
      pay1: { once: true, undo: "works" },
      pay2: { undo: "works", onDoubt: "repeat", bank: "gatewayFails" },
      pay3: {},
    },
    actions: [
      say(
        job([failing(job(["pay2", "pay1"])), failing(job(["pay3"], ["pay3"], ["pay3"], ["pay1"]))]),
      ),
    ],
  },
  "the repeats of two equal calls keep both keys of a renamed inner tool": {
    channel: "ownRoute",
    place: "chatTool",
    repeats: "atOnce",
    tools: { pay1: { isNested: true, edit: "renamed" } },
    actions: [say(job(["pay1", "pay1"])), { do: "deploy", at: 3 }],
  },
  "a tool's timeout says that its inner tool keeps its key": {
    channel: "ownRoute",
    place: "chatTool",
    tools: { pay1: { isNested: true, onDoubt: "repeat", bank: "hangs" } },
    actions: [say(job(["pay1"], ["pay1"]))],
  },
  "the error of an edited tool says that an equal call shares its key": {
    channel: "ownRoute",
    place: "chatTool",
    tools: { pay1: { isNested: true, edit: "renamed" } },
    actions: [say(job(["pay1"])), { do: "deploy", at: 2 }, say(job(["pay1"]))],
  },
  "an edited chat learns of an undone payment beside a write that stays": {
    channel: "storedChat",
    tools: { pay1: { kind: "workflow", edit: "addedWrite", undo: "works" } },
    actions: [{ do: "deploy" }, say(failing(job(["pay1"]))), { do: "edit", job: job() }],
  },
  "regenerating a typed answer brings the next question, beside an open browser tool": {
    channel: "keptChat",
    tools: { pay1: { kind: "browser" }, pay2: { kind: "workflow", priceRises: 1 } },
    actions: [say(job(["pay1", job(["pay2"])])), { do: "type" }, { do: "regenerate" }],
  },
  "an ensemble's old user fact does not overwrite a newer one": {
    channel: "tasks",
    isGuarded: true,
    tools: { pay1: { isPrivate: true }, pay2: { approval: "user" } },
    actions: [
      { do: "say", job: job(["pay1"], ["pay2"]), ensemble: "majority" },
      say(job(["pay1"])),
    ],
  },
  "a call stays one part of the page after a subagent has withdrawn a question": {
    channel: "storedChat",
    place: "wrapped",
    tools: {
      pay1: { kind: "workflow", priceRises: 2 },
      pay2: { onDoubt: "ask", breaksAfterPaying: true },
      pay3: { priceRises: 1 },
      pay4: { approval: "anybody", priceRises: 2 },
    },
    actions: [say(job([job(["pay1", "pay2", "pay4"])], ["pay3"]))],
  },
  "a call that an operator has repeated fails alike in each replay": {
    channel: "tasks",
    place: "generate",
    tools: {
      pay1: { kind: "workflow", retries: true, priceRises: 1, bank: "refuses" },
      pay2: { kind: "workflow", approval: "staff", awaitsSignal: true },
    },
    actions: [say(job(["pay1"], ["pay1"], ["pay2"]))],
  },
  "the next message knows the payment of a member's subagent whose answer is large": {
    channel: "tasks",
    hasLargeValues: true,
    tools: { pay1: { setsFacts: true } },
    actions: [say(job([job(["pay1"])]), { ensemble: "majority" })],
  },
  "a kept payment does not swap its receipt with a later equal one": {
    channel: "tasks",
    repeats: "atOnce",
    tools: { pay1: { kind: "workflow", edit: "otherInput", awaitsSignal: true, bank: "declines" } },
    actions: [say(job(["pay1"], ["pay1"]), { ensemble: "first" }), { do: "deploy" }],
  },
  "an operator undoes an overdue payment whose repeat has only asked a person": {
    channel: "storedChat",
    tools: { pay1: { isSlow: true, asks: "inChat", undo: "works" } },
    actions: [say(job(["pay1"], ["pay1"])), { do: "answer" }, { do: "delete" }],
  },
  "the page gets the new receipt of a payment that a retry makes after a question": {
    channel: "storedChat",
    place: "wrapped",
    tools: { pay1: { approval: "anybody" }, pay2: { undo: "works" } },
    actions: [
      say(failing(job([{ ...job(), rounds: [{ calls: ["pay1"], fault: "fatal" }] }], ["pay2"]))),
      { do: "retry" },
    ],
  },
  "Regenerate of the answer to a report does not continue the message before it": {
    channel: "storedChat",
    tools: { pay1: { kind: "browser" } },
    actions: [
      say(job(["pay1"], [{ ...job(), isBackground: true }])),
      { do: "finish" },
      { do: "kill" },
      { do: "regenerate" },
    ],
  },
  "a payment stays if the task that took over its key is cancelled, but the first one completes": {
    channel: "tasks",
    tools: {
      pay1: { kind: "workflow", asks: "staff" },
      pay2: { isSlow: true, undo: "works" },
      pay3: { kind: "workflow", approval: "user" },
    },
    actions: [
      say(job(["pay1", "pay2"], ["pay2"])),
      say(job(["pay2"], ["pay3"])),
      { do: "answer" },
      { do: "cancel" },
    ],
  },
  "a payment stays if the first task is cancelled, but the one that took over its key completes": {
    channel: "tasks",
    place: "wrapped",
    tools: {
      pay1: { kind: "workflow", asks: "staff" },
      pay2: { isSlow: true, undo: "works" },
      pay3: { kind: "workflow", approval: "user" },
    },
    actions: [
      say(job(["pay1", "pay2"], ["pay2"], ["pay3"])),
      say(job(["pay2"], ["pay3"])),
      { do: "answer" },
      { do: "cancel" },
    ],
  },
  "a reloaded page has no buttons for a question that was withdrawn before another's answer": {
    channel: "storedChat",
    place: "generate",
    tools: { pay1: { kind: "workflow", priceRises: 2 }, pay2: { isSlow: true, failsStep: true } },
    actions: [say(job(["pay1", "pay2"], ["pay1"]))],
  },
  "equal calls that one signal wakes keep their results in a replay": {
    channel: "tasks",
    place: "generate",
    tools: { pay1: { approval: "anybody", awaitsSignal: true } },
    actions: [say(job(["pay1", "pay1", "pay1"], ["pay1"]))],
  },
  "a shortened request names a payment whose repeat it does not show": {
    channel: "tasks",
    repeats: "atOnce",
    tools: {
      pay1: { kind: "workflow", awaitsSignal: true },
      pay2: { bank: "dropsTwice" },
      pay3: { kind: "workflow", awaitsSignal: true },
    },
    actions: [say(job(["pay1", "pay2"])), say(failing(job(["pay3"])), { ensemble: "majority" })],
  },
  "an equal order does not take the key of an inner call whose tool will be retried": {
    channel: "ownRoute",
    place: "chatTool",
    tools: { pay1: { bank: "gatewayFails", retries: true, isLimited: true, isNested: true } },
    actions: [say(job(["pay1", "pay1"]))],
  },
  "a user's fact stays as it is after another member has agreed to a price": {
    channel: "tasks",
    isGuarded: true,
    tools: { pay1: { asks: "inChat" }, pay2: { kind: "workflow", priceRises: 1, isPrivate: true } },
    actions: [say(job(["pay1"])), say(job(["pay2"]))],
  },
  "a tool with large facts sets a user's fact that another message has set while it waited": {
    channel: "tasks",
    isGuarded: true,
    hasLargeValues: true,
    tools: {
      pay1: { awaitsSignal: true, isPrivate: true },
      pay2: { awaitsSignal: true, isPrivate: true, setsFacts: true },
    },
    actions: [say(job(["pay1"])), say(job(["pay2"]))],
  },
  "a yes to a price that has risen since does not count for the next order": {
    channel: "tasks",
    place: "generate",
    tools: { pay101: { kind: "workflow", priceRises: 2 } },
    actions: [say(job(["pay101"], ["pay101"]))],
  },
  "an undo gives a user's fact the value that a waiting step had set before": {
    channel: "tasks",
    isGuarded: true,
    tools: {
      pay1: { approval: "staff" },
      pay2: { isPrivate: true },
      pay3: { isPrivate: true, undo: "works" },
      pay4: { awaitsSignal: true },
    },
    actions: [say(job(["pay1", "pay2"])), say(failing(job(["pay3"], ["pay4"])))],
  },
  "an operator who undoes a call by hand learns of its tries with other keys": {
    channel: "ownRoute",
    tools: { pay1: { undo: "works", onDoubt: "repeat" } },
    actions: [
      say(job(["pay1"])),
      { do: "kill", at: 1 },
      { do: "cancel", at: 1 },
      { do: "finish" },
      { do: "edit", job: job() },
    ],
  },
  "an operator learns of each earlier try of a call whose last try is undone": {
    channel: "tasks",
    tools: { pay1: { undo: "works", onDoubt: "repeat", bank: "dropsTwice", failsStep: true } },
    actions: [say(job([job([failing(job(["pay1"]))])]))],
  },
  "an operator learns of the earlier tries of a call whose undo fails": {
    channel: "tasks",
    tools: { pay1: { undo: "fails", onDoubt: "repeat", bank: "drops", failsStep: true } },
    actions: [say(job([job([failing(job(["pay1"]))])]))],
  },
  "a yes to a price from before a deployment does not count for the next order": {
    channel: "tasks",
    place: "generate",
    tools: { pay101: { kind: "workflow", priceRises: 1 } },
    actions: [say(job(["pay101"], ["pay101"])), { do: "deploy" }],
  },
  "a yes to a price that rose beside another question does not count for the next order": {
    channel: "tasks",
    place: "step",
    tools: {
      pay101: { kind: "workflow", asks: "inChat" },
      pay103: { kind: "workflow", priceRises: 2 },
    },
    actions: [say(job(["pay101", "pay103"], ["pay103"]))],
  },
  "an undo keeps a user's fact that another task has set between two of its changes": {
    channel: "tasks",
    isGuarded: true,
    tools: {
      pay1: { isPrivate: true, undo: "works" },
      pay2: { awaitsSignal: true },
      pay3: { isPrivate: true },
    },
    actions: [say(failing(job(["pay1"], ["pay2"], ["pay1"]))), say(job(["pay3"]))],
  },
  "a message that waits behind an undo learns of it although the route rewrites the answer": {
    channel: "ownRoute",
    shape: "withNotes",
    tools: { pay1: { undo: "drops" } },
    actions: [
      say(job()),
      { do: "edit", job: failing(job(["pay1"])) },
      { do: "retry", at: 2 },
      say(job(), { at: 3 }),
    ],
  },
  "a payment stays if a subagent fails, but its caller has used the same key": {
    channel: "storedChat",
    place: "generate",
    tools: { pay1: { approval: "user", undo: "works", bank: "drops", wrapsErrors: true } },
    actions: [say(job(["pay1"], [failing(job(["pay1"])), "pay1"]))],
  },
  "a call is private even if the user's fact that it sets has that value already": {
    channel: "tasks",
    isGuarded: true,
    tools: { pay1: { bank: "drops", failsStep: true, isPrivate: true } },
    actions: [say(job(["pay1", "pay1"]), { user: "bob" })],
  },
  "an undo finds the right earlier value of a user's fact that two subagents have set in turns": {
    channel: "tasks",
    isGuarded: true,
    tools: { pay1: { isPrivate: true }, pay2: { isPrivate: true, undo: "works" } },
    actions: [say(failing(job([job(["pay2"]), job(["pay1"], ["pay2"])])))],
  },
  "an undo removes a user's fact if all changes of two subagents are undone": {
    channel: "tasks",
    isGuarded: true,
    tools: { pay1: { isPrivate: true, undo: "works" }, pay2: { isPrivate: true, undo: "works" } },
    actions: [say(failing(job([failing(job(["pay2"])), job(["pay1"], ["pay2"])])))],
  },
  "a tool that asks does not undo the payment of a completed task whose key it shares": {
    channel: "tasks",
    tools: {
      pay1: { approval: "staff", asks: "staff", undo: "works", bank: "drops", failsStep: true },
    },
    actions: [say(job(["pay1"])), say(failing(job(["pay1"])))],
  },
  "two calls that share a key and are both retried don't leave the undo to each other": {
    channel: "tasks",
    tools: {
      pay1: { kind: "workflow", approval: "anybody" },
      pay2: {
        isSlow: true,
        approval: "anybody",
        asks: "anybody",
        bank: "dropsTwice",
        failsStep: true,
      },
    },
    actions: [
      say(job([job(), job(["pay1", job(["pay1", "pay2"])]), "pay2"])),
      { do: "finish" },
      { do: "retry" },
    ],
  },
  "an operator undoes an overdue payment whose repeat is cut off before its first question": {
    channel: "tasks",
    repeats: "atOnce",
    tools: {
      pay1: { isSlow: true, awaitsSignal: true, undo: "works" },
      pay2: { kind: "workflow", sleeps: true },
    },
    // The sleeps move the deadline into the repeat's wait for the overdue call.
    actions: [say(job(["pay2"], ["pay2"], ["pay2"], ["pay1"]), { hasDeadline: true })],
  },
  "a yes to a price that rose while other calls ended does not count for the next order": {
    channel: "tasks",
    place: "wrapped",
    tools: {
      pay101: { kind: "workflow", priceRises: 1 },
      pay102: { kind: "workflow", approval: "user", priceRises: 1 },
    },
    actions: [say(job(["pay101", "pay102"], ["pay102"]))],
  },
  "a caller that has left the undo of its payment to a subagent loses the payment's facts": {
    channel: "tasks",
    isGuarded: true,
    tools: { pay1: { undo: "works", bank: "drops", failsStep: true, isPrivate: true }, pay2: {} },
    actions: [say(failing(job(["pay1", job(["pay2"], ["pay1"])])))],
  },
  "a subagent with nothing to undo loses the user facts of a shared payment that is undone": {
    channel: "tasks",
    isGuarded: true,
    tools: { pay1: { undo: "works", bank: "drops", failsStep: true, isPrivate: true }, pay2: {} },
    actions: [say(failing(job([job(["pay1"]), job(["pay2"], ["pay1"])])))],
  },
  "the result of a nested background task reaches the user's conversation": {
    channel: "tasks",
    tools: { pay1: { awaitsSignal: true } },
    actions: [say(job([inBackground(job([inBackground(job(["pay1"]))]))]))],
  },
  "a report is answered although its task has spent the budget": {
    channel: "tasks",
    tools: { pay1: {}, pay2: {} },
    actions: [say(job([inBackground(job(["pay1"], ["pay2"]))]), { budget: 3 })],
  },
  "a background task's approval appears in the chat": {
    channel: "storedChat",
    tools: { pay1: { approval: "user" } },
    actions: [say(job([inBackground(job(["pay1"]))]))],
  },
  "a yes does not answer a report's question that the page has not shown": {
    channel: "storedChat",
    tools: { pay1: { asks: "inChat" } },
    actions: [say(job([{ ...inBackground(job()), onReport: job(["pay1"]) }])), { do: "type" }],
  },
  "a background task reports although the page has dropped a call of its owner": {
    channel: "ownRoute",
    shape: "onlyTexts",
    tools: { pay1: { approval: "user" }, pay2: { kind: "browser" } },
    actions: [say(job([{ ...job(["pay1"]), isBackground: true }, "pay2"])), say(job())],
  },
  "a stream ends if a subagent's undo asks whether a payment has happened": {
    channel: "ownRoute",
    tools: {
      pay1: { undo: "works", onDoubt: "ask", breaksAfterPaying: true },
      pay2: { bank: "refuses", failsStep: true },
      pay3: { asks: "anybody" },
    },
    actions: [say(job([job(["pay1", "pay2", "pay3"])]))],
  },
  "a stream ends if its task's undo asks whether a payment has happened": {
    channel: "ownRoute",
    tools: {
      pay1: { undo: "works", onDoubt: "ask", breaksAfterPaying: true },
      pay2: { bank: "refuses", failsStep: true },
      pay3: { asks: "anybody" },
    },
    actions: [say(job(["pay1", "pay2", "pay3"]))],
  },
  "a retry pays the price of a refused call, to which a person has said yes": {
    channel: "tasks",
    tools: { pay1: { priceRises: 1, undo: "works", bank: "declines", failsStep: true } },
    actions: [say(job(["pay1"])), { do: "finish" }, { do: "retry" }],
  },
  "a failed subagent's payment stays for one that an ensemble stops before it reads the result": {
    channel: "tasks",
    tools: { pay1: { approval: "user" }, pay2: { once: true, undo: "works" } },
    actions: [say(job([failing(job(["pay1", "pay2"]))]), { ensemble: "first" })],
  },
  "a caller gets the result of a subagent that has repeated its payment with once": {
    channel: "tasks",
    place: "generate",
    tools: { pay1: { once: true, setsFacts: true, bank: "dropsTwice", failsStep: true } },
    actions: [say(job(["pay1", job(["pay1"])]))],
  },
  "a model learns of the payment of a subagent that an operator has retried alone": {
    channel: "tasks",
    tools: { pay1: { approval: "anybody" }, pay2: { undo: "works" } },
    actions: [
      say(failing(job([{ ...job(), rounds: [{ calls: ["pay1"], fault: "fatal" }] }, "pay2"])), {
        ensemble: "merge",
      }),
      { do: "finish" },
      { do: "retry", which: 1 },
    ],
  },
  "an operator undoes an overdue payment whose repeat in a later step's code has only asked": {
    channel: "storedChat",
    place: "wrapped",
    tools: { pay1: { isSlow: true, priceRises: 2, undo: "works" } },
    actions: [say(job(["pay1"])), { do: "finish" }, say(job(["pay1"])), { do: "delete" }],
  },
  "a message that is typed while a browser tool is open does not reach a model in a note": {
    channel: "storedChat",
    isGuarded: true,
    tools: { pay1: { kind: "browser" } },
    actions: [
      say(job(["pay1", "pay1"])),
      say(job(), { isForbidden: true }),
      { do: "edit", job: job() },
    ],
  },
  "code that once has blocked gets the equal call's result in its next attempt": {
    channel: "tasks",
    place: "wrapped",
    tools: { pay1: {}, pay2: { once: true, asks: "anybody", failsStep: true } },
    actions: [say(job(["pay1"], ["pay2"]), { ensemble: "majority" })],
  },
  "a chat opens after a retry has run an undone tool again that asks questions": {
    channel: "storedChat",
    place: "wrapped",
    tools: { pay1: { awaitsSignal: true, priceRises: 2, undo: "works" }, pay2: { priceRises: 1 } },
    actions: [
      say({ ...job(), rounds: [{ calls: ["pay1"] }, { calls: ["pay2"], fault: "fatal" }] }),
      { do: "finish" },
      { do: "retry" },
    ],
  },
  "the repeat of a regenerated call that never began gets the key of the stopped one": {
    channel: "ownRoute",
    place: "chatTool",
    repeats: "atOnce",
    interrupts: true,
    tools: { pay1: {}, pay2: {} },
    actions: [
      say(job(["pay1", "pay2"])),
      { do: "cancel", at: 3 },
      { do: "regenerate" },
      say(job(), { at: 2 }),
    ],
  },
  "a resumed answer has no buttons for an approval that was given": {
    channel: "keptChat",
    tools: { pay1: { approval: "user", asks: "staff" }, pay2: { asks: "anybody" } },
    actions: [say(job(["pay1"], ["pay2"])), { do: "answer" }, { do: "reload" }],
  },
  "a yes to a price that has risen does not count for a later order, although another branch had ended sooner":
    {
      channel: "tasks",
      place: "instructed",
      tools: {
        pay1: { kind: "workflow", bank: "dropsTwice" },
        pay2: { kind: "workflow", priceRises: 2 },
      },
      actions: [say(job(["pay1", "pay2"], ["pay2"]))],
    },
  "a page gets the new result of a tool with effect: false that a retry has run again": {
    channel: "storedChat",
    place: "wrapped",
    tools: {
      pay1: { approval: "user" },
      pay2: { kind: "workflow", approval: "anybody", undo: "works" },
    },
    actions: [
      say(failing(job([{ ...job(), rounds: [{ calls: ["pay1"], fault: "fatal" }] }], ["pay2"]))),
      { do: "finish" },
      { do: "retry" },
    ],
  },
  "a skipped tool's change of a user fact yields to that of a later subagent": {
    channel: "storedChat",
    place: "generate",
    isGuarded: true,
    tools: {
      pay1: { kind: "workflow", edit: "otherInput", isPrivate: true },
      pay2: { kind: "workflow", isPrivate: true },
    },
    actions: [say(job(["pay1"], [job(["pay2"])])), { do: "deploy", at: 1 }],
  },
  "an operator answers a subagent that was retried alone after the chat's answer has failed": {
    channel: "storedChat",
    place: "wrapped",
    tools: { pay1: { asks: "anybody" }, pay2: { undo: "works" } },
    actions: [
      say(failing(job([{ ...job(), rounds: [{ calls: ["pay1"], fault: "fatal" }] }, "pay2"]))),
      { do: "finish" },
      { do: "retry", which: 1 },
    ],
  },
  "the owner's retry resumes no background task that was cancelled during its undo": {
    channel: "tasks",
    tools: { pay1: { undo: "fails" }, pay2: { asks: "anybody" }, pay3: { bank: "drops" } },
    actions: [
      say(failing(job([{ ...job(["pay1"], ["pay2"]), isBackground: true }], ["pay3"]))),
      { do: "cancel" },
      { do: "finish" },
      { do: "retry" },
    ],
  },
  "a stored chat keeps its order if a question changes after a rejected reply": {
    channel: "storedChat",
    place: "generate",
    tools: {
      pay1: { approval: "staff", awaitsSignal: true },
      pay2: { kind: "workflow", priceRises: 2 },
      pay3: { approval: "staff" },
    },
    actions: [say(job(["pay1", "pay2", "pay3"])), say(job())],
  },
  "a stored chat keeps an answer that came before a rejected reply in its own message": {
    channel: "storedChat",
    tools: {
      pay1: { kind: "workflow", priceRises: 2 },
      pay2: { kind: "workflow", priceRises: 1 },
    },
    actions: [
      say(job(["pay1", "pay2"])),
      { do: "type", answersTwice: true },
      say(job()),
      { do: "type", saysNo: true, answersTwice: true },
      say(job()),
    ],
  },
  "a history without a browser's call stops an open subagent without an undo": {
    channel: "ownRoute",
    shape: "onlyTexts",
    tools: { pay1: { kind: "browser" }, pay2: { undo: "works" }, pay3: { approval: "user" } },
    actions: [say(job(["pay1", job(["pay2"], ["pay3"])])), say(job())],
  },
  "a branch loses the facts of a task that is undone later": {
    channel: "storedChat",
    tools: { pay1: { setsFacts: true, undo: "works" }, pay2: { approval: "staff" } },
    actions: [
      say(failing(job(["pay1"], ["pay2"]))),
      say(job()),
      { do: "edit", job: job(), which: 1 },
    ],
  },
  "a branch does not inherit the facts of a task that was undone after its message": {
    channel: "storedChat",
    tools: { pay1: { setsFacts: true, undo: "works" }, pay2: { approval: "staff" } },
    actions: [
      say(failing(job(["pay1"], ["pay2"]))),
      say(job()),
      { do: "finish" },
      { do: "edit", job: job(), which: 1 },
    ],
  },
  "a reply that an older task takes is answered in a new message": {
    channel: "keptChat",
    tools: { pay1: { asks: "inChat" }, pay2: { asks: "user" } },
    actions: [
      say(job(["pay1"])),
      { do: "disconnect", at: 1 },
      say(job()),
      say(job(["pay2"])),
      { do: "disconnect", at: 1 },
      { do: "type" },
    ],
  },
  "a message does not wait for a queued task whose undo asks a person": {
    channel: "tasks",
    tools: {
      pay1: { undo: "fails" },
      pay2: { asks: "anybody" },
      pay3: { bank: "hangs" },
      pay4: { bank: "hangs" },
    },
    actions: [
      say(job(["pay1"], ["pay2"])),
      say(job(["pay3"], ["pay4"])),
      { do: "answer", at: 2 },
      { do: "cancel", at: 1 },
      say(job(), { at: 1 }),
    ],
  },
  "an interrupted call that asks does not restart the check of a renamed parallel one": {
    channel: "tasks",
    place: "step",
    tools: {
      pay1: { kind: "workflow", onDoubt: "repeat", edit: "renamed" },
      pay2: { kind: "workflow", onDoubt: "ask" },
    },
    // The second message keeps the operator from answering at once.
    actions: [say(job(["pay1", "pay2"])), { do: "deploy", at: 2 }, say(job())],
  },
  "a retry does not pay for a failed call whose tool now asks fewer questions": {
    channel: "tasks",
    repeats: "atOnce",
    tools: { pay1: { isSlow: true, priceRises: 1, undo: "works" } },
    actions: [
      say(failing(job(["pay1"])), { ensemble: "majority" }),
      { do: "finish" },
      { do: "retry" },
    ],
  },
  "a page's calls all end if a tool asks fewer questions in a retry, and is called again": {
    channel: "ownRoute",
    place: "generate",
    tools: { pay1: { priceRises: 2, undo: "works", bank: "declines", failsStep: true } },
    actions: [say(job(["pay1"], ["pay1"])), { do: "finish" }, { do: "retry" }, { do: "finish" }],
  },
  "a retry does not pay again with the yes of a payment that was not undone": {
    channel: "ownRoute",
    tools: {
      pay1: { priceRises: 1, undo: "works", bank: "declines", failsStep: true },
      pay2: { priceRises: 1 },
    },
    actions: [say(job(["pay1", "pay2"])), { do: "finish" }, { do: "retry" }, { do: "finish" }],
  },
  "a retry asks the model again, and its call keeps the key of one that was cut off": {
    channel: "tasks",
    tools: {
      pay1: { undo: "works" },
      pay2: { once: true, bank: "hangs" },
      pay3: { undo: "works" },
    },
    actions: [
      say(failing(job(["pay3", { ...job(["pay1", "pay2"]), isBackground: true }]))),
      { do: "finish" },
      { do: "retry", startsOver: true },
    ],
  },
  "a lookup sees the facts of a parallel tool whose write a deployment has changed": {
    channel: "tasks",
    place: "generate",
    tools: {
      pay1: { approval: "staff", setsFacts: true, readOnly: true },
      pay2: { kind: "workflow", edit: "otherInput", setsFacts: true },
    },
    actions: [say(job(["pay1", "pay2"], ["pay2", "pay1", "pay2"])), { do: "deploy" }],
  },
  "a smaller request that cuts the error of a subagent still lists its payments": {
    shape: "onlyTexts",
    channel: "ownRoute",
    hasLargeValues: true,
    tools: { pay1: { setsFacts: true }, pay2: {} },
    actions: [
      say({
        ...failing(job()),
        rounds: [
          { calls: [job(["pay1"])] },
          { calls: [...Array<Call>(10).fill("pay1"), failing(job(["pay2"]))] },
          { calls: ["pay1"], handsOff: true },
        ],
      }),
    ],
  },
  "a chat agent's model learns that a tool with `once` shares its key despite `onDoubt`": {
    channel: "ownRoute",
    place: "chatTool",
    tools: { pay1: { once: true, onDoubt: "repeat", bank: "gatewayFails" } },
    actions: [say(job(["pay1", "pay1"]))],
  },
  "a chat agent's model learns that the inner call of a stopped tool shares its key": {
    channel: "ownRoute",
    place: "chatTool",
    tools: { pay1: { onDoubt: "repeat", bank: "gatewayFails", isNested: true } },
    actions: [say(job(["pay1", "pay1"])), { do: "cancel", at: 2 }, say(job(["pay1"]))],
  },
  "a chat agent's model learns of a shared key although an edit has removed the first call": {
    channel: "ownRoute",
    place: "chatTool",
    tools: { pay1: { bank: "gatewayFails" } },
    actions: [say(job(["pay1"])), { do: "edit", job: job(["pay1"]) }],
  },
  "a waiting task finds the later version of its chat that has taken over its key": {
    channel: "completions",
    place: "generate",
    repeats: "atOnce",
    tools: { pay1: { awaitsSignal: true, isLimited: true, bank: "dropsTwice" } },
    actions: [say(job(["pay1"])), say(job(["pay1"]))],
  },
  "parallel calls of a tool with `effect: false` keep their own answers and payments": {
    channel: "tasks",
    tools: {
      pay1: {
        kind: "workflow",
        approval: "user",
        priceRises: 1,
        undo: "works",
        bank: "dropsTwice",
      },
    },
    actions: [say(failing(job(["pay1", "pay1", "pay1"])))],
  },
  "an edited reply does not bring back a call of its task that was undone": {
    channel: "ownRoute",
    tools: { pay1: { priceRises: 1, undo: "works" } },
    actions: [
      say(failing(job(["pay1"]))),
      say(job()),
      { do: "finish" },
      { do: "edit", job: job(), which: 1 },
    ],
  },
  "a retry after a deployment does not stop at a call that had reused an undone result": {
    channel: "tasks",
    place: "wrapped",
    tools: { pay1: { once: true, undo: "works" } },
    actions: [
      say(failing(job(["pay1"])), { ensemble: "merge" }),
      { do: "deploy" },
      { do: "finish" },
      { do: "retry" },
    ],
  },
  "a retry asks the model again, and it learns that its call continues an unanswered effect": {
    channel: "tasks",
    tools: {
      pay1: { undo: "works" },
      pay2: { kind: "workflow", bank: "dropsTwice", retries: true },
      pay3: { undo: "works" },
    },
    actions: [
      say(failing(job(["pay3", { ...job(["pay1", "pay2"]), isBackground: true }]))),
      { do: "finish" },
      { do: "retry", startsOver: true },
    ],
  },
  "a window that begins at a reply keeps the note that the task's call was undone": {
    shape: "window",
    channel: "ownRoute",
    tools: { pay1: { asks: "inChat", undo: "works" } },
    actions: [say(failing(job(["pay1"]))), say(job())],
  },
  "a model's repeat of a failed call is dropped if an operator has had that call made again": {
    channel: "tasks",
    place: "generate",
    repeats: "atOnce",
    tools: { pay1: { kind: "workflow", edit: "otherInput", approval: "user", bank: "declines" } },
    actions: [say(job(["pay1"])), { do: "answer" }, { do: "deploy" }],
  },
  "attempts run out if two blocked calls end them in turn": {
    channel: "completions",
    place: "wrapped",
    tools: { pay1: { once: true, asks: "user", failsStep: true } },
    actions: [say(job(["pay1", job(["pay1", "pay1"])]))],
  },
  "a payment is undone once if it is retried while its repeat waits for an answer": {
    channel: "tasks",
    tools: { pay1: { priceRises: 2, undo: "works", bank: "dropsTwice", failsStep: true } },
    actions: [say(job(["pay1"], ["pay1"]), { ensemble: "first", budget: 3 }), { do: "finish" }],
  },
  "an undo restores the facts of a waiting task that had lost to the undone work": {
    channel: "tasks",
    tools: {
      pay1: { setsFacts: true, undo: "works" },
      pay2: { approval: "anybody" },
      pay3: { approval: "anybody" },
    },
    actions: [say(job(["pay1", "pay2"])), say(failing(job(["pay1"], ["pay3"])))],
  },
  "a fact gets its first value again if both messages that have changed it are undone": {
    channel: "tasks",
    tools: {
      pay1: { setsFacts: true, undo: "works" },
      pay2: { approval: "anybody" },
      pay3: { approval: "anybody" },
    },
    actions: [
      say(job(["pay1"])),
      { do: "finish" },
      say(failing(job(["pay1", "pay2"], ["pay2"]))),
      say(failing(job(["pay1"], ["pay3"]))),
    ],
  },
  "a retried call does not use the key that its repeat has left after an undo": {
    channel: "tasks",
    tools: {
      pay1: {
        kind: "workflow",
        givesUp: true,
        isLimited: true,
        undo: "works",
        bank: "gatewayFails",
        failsStep: true,
      },
    },
    actions: [
      say(failing(job(["pay1"])), { ensemble: "merge" }),
      { do: "finish" },
      { do: "retry" },
    ],
  },
  "a retried task keeps the message that it has steered, although a later history drops it": {
    channel: "ownRoute",
    shape: "window",
    tools: { pay1: { readOnly: true }, pay2: {} },
    actions: [
      say(job(["pay1"])),
      say({ ...job(), rounds: [{ calls: ["pay2"], fault: "fatal" }] }, { at: 1 }),
      say(job()),
      { do: "retry" },
    ],
  },
  "a renamed write is not repeated after an undone subagent": {
    channel: "tasks",
    place: "wrapped",
    tools: {
      pay1: { kind: "workflow", undo: "works" },
      pay2: { kind: "workflow", edit: "renamed" },
    },
    actions: [
      say(failing(job(["pay1", job()], ["pay2"]))),
      { do: "finish" },
      { do: "deploy" },
      { do: "retry" },
    ],
  },
  "a timer that waits in the queue of a chat survives an edit": {
    channel: "tasks",
    tools: {},
    actions: [],
    actors: [
      {
        do: "say",
        id: "job100",
        moves: [{ do: "timer", inMs: 0 }, ...Array(9).fill({ do: "saga", from: "a", to: "a" })],
      },
      { do: "edit", id: "job101", moves: [], pauseMs: 700 },
    ],
  },
  "an undo does not take a caught 409 for the result of its payment": {
    channel: "tasks",
    repeats: "atOnce",
    tools: { pay1: { isSlow: true, catchesErrors: true, undo: "works" } },
    actions: [say(job(["pay1"])), { do: "delete", at: 4 }],
  },
  "a retried round does not see its user's undone facts": {
    channel: "tasks",
    isGuarded: true,
    tools: { pay1: { setsFacts: true, undo: "works", isPrivate: true } },
    actions: [
      say({ ...job(), rounds: [{ calls: ["pay1"] }, { calls: ["pay1"], fault: "fatal" }] }),
      { do: "finish" },
      { do: "retry" },
    ],
  },
  "a member that reuses a result does not overwrite another task's facts with it": {
    channel: "tasks",
    tools: {
      pay1: { setsFacts: true },
      pay2: { asks: "anybody", setsFacts: true, readOnly: true },
      pay3: { setsFacts: true },
    },
    actions: [say(job(["pay1"], ["pay2"]), { ensemble: "majority" }), say(job(["pay3"]))],
  },
  "an operator undoes the keyless payment that two members share": {
    channel: "tasks",
    tools: { pay1: { ignoresKey: true, undo: "works", bank: "dropsTwice" } },
    actions: [say(failing(job(["pay1"])), { ensemble: "majority" })],
  },
  "an operator undoes the edited payment that two members share": {
    channel: "tasks",
    place: "instructed",
    tools: {
      pay1: { kind: "workflow", undo: "works", edit: "otherInput" },
      pay2: { kind: "workflow" },
    },
    actions: [say(job(["pay1", "pay2"]), { ensemble: "first" }), { do: "deploy", at: 3 }],
  },
  "a conflict of facts does not let an equal `once` call of the round pay again": {
    channel: "tasks",
    tools: { pay1: { approval: "user", setsFacts: true }, pay2: { once: true, setsFacts: true } },
    actions: [say(job(["pay1"])), say(job(["pay1", "pay2", "pay2"]))],
  },
  "a page gets no replaced result for a call of its earlier message": {
    channel: "storedChat",
    tools: {
      pay1: { asks: "staff" },
      pay2: { setsFacts: true },
      pay3: { asks: "inChat" },
      pay4: { awaitsSignal: true },
      pay5: { setsFacts: true },
    },
    actions: [say(job(["pay1"], ["pay2"])), say(job(["pay3", "pay4", "pay5"])), { do: "type" }],
  },
  "an undo does not repeat the keyless write that another member has sent": {
    channel: "tasks",
    tools: {
      pay1: { kind: "workflow", ignoresKey: true },
      pay2: { kind: "workflow", ignoresKey: true, undo: "drops" },
    },
    actions: [say(job(["pay1", "pay2"]), { ensemble: "first" }), { do: "cancel", at: 4 }],
  },
};
