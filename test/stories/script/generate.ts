/**
 * Makes the story of a seed. Each story turns on only some features (swarm testing). So rare pairs
 * meet often, and stories stay short. A change of this file changes the stories of all seeds.
 */
import { SeededRandom } from "@triad/testkit";
import { generateActorActions } from "../actors/script.ts";
import { moveToChatAgent, moveToStep } from "./places.ts";
import {
  type Action,
  type Call,
  type ChannelName,
  type Disruption,
  EDITS,
  isPage,
  type Job,
  listCalls,
  listJobs,
  type Message,
  type ModelFault,
  type PlainAction,
  type Side,
  type Story,
  type Traits,
  tidy,
} from "./story.ts";

/** The share of stories that have a feature, and its chance at each place in such a story. */
const FEATURES = {
  browser: [0.2, 0.3],
  mcp: [0.15, 0.5],
  workflow: [0.4, 0.4],
  sleep: [0.5, 0.5],
  approval: [0.7, 0.5],
  question: [0.4, 0.3],
  risingPrice: [0.2, 0.5],
  signal: [0.3, 0.3],
  readOnly: [0.35, 0.45],
  once: [0.4, 0.6],
  undo: [0.7, 0.7],
  failingUndo: [0.2, 0.4],
  lostRefund: [0.4, 0.6],
  onDoubt: [0.4, 0.5],
  bankFault: [0.5, 0.5],
  slowTool: [0.15, 0.5],
  unknownError: [0.5, 0.6],
  wrappedError: [0.5, 0.7],
  noKey: [0.25, 0.6],
  caughtError: [0.25, 0.7],
  report: [0.4, 0.8],
  retry: [0.3, 0.6],
  finalError: [0.15, 0.5],
  source: [0.7, 0.8],
  edit: [0.5, 0.7],
  failsStep: [0.2, 0.4],
  limits: [0.25, 0.7],
  facts: [0.4, 0.7],
  longResult: [0.2, 0.7],
  secret: [0.7, 0.7],
  secondChat: [0.5, 0.5],
  background: [0.4, 0.7],
  nestedStart: [0.5, 0.6],
  reportJob: [0.4, 0.6],
  calledAgent: [0.5, 0.25],
  equalCall: [0.5, 0.5],
  parallelCalls: [0.6, 0.5],
  handoff: [0.3, 0.3],
  passingFault: [0.2, 0.25],
  fatalFault: [0.3, 0.25],
  forbidden: [0.5, 0.3],
  secondUser: [0.4, 0.5],
  ensemble: [0.25, 0.6],
  deadline: [0.15, 0.5],
  budget: [0.15, 0.6],
} as const;
type Feature = keyof typeof FEATURES;

const CHANNEL_WEIGHTS = {
  tasks: 9,
  storedChat: 5,
  keptChat: 2,
  ownRoute: 2,
  completions: 1,
  responses: 1,
};
const DISRUPTION_WEIGHTS = { kill: 4, deploy: 1, outage: 1, killLeader: 1, killWorker: 1 };
/** With `tools`, the story keeps the default. Only a page can have a chat agent. */
const PLACE_WEIGHTS = { tools: 13, generate: 2, step: 2, instructed: 1, wrapped: 2 };
/** The share of stories whose deployment edits the code that pays. */
const EDITED_SHARE = 0.12;
const SIDES: readonly Side[] = ["anybody", "user", "staff"];
const PASSING_FAULTS = ["overloaded", "rateLimited", "unavailable", "cut", "empty"] as const;
const CALL_DEPTH_MAX = 2;
/** All names have three digits, so that none is the beginning of another. */
const FIRST_NUMBER = 100;

export const generateStory = (seed: number): Story =>
  tidy({ ...new Generator(seed).generate(), actors: generateActorActions(seed) });

class Generator {
  private readonly random: SeededRandom;
  private readonly features = new Set<string>();
  private readonly channel: ChannelName;
  private readonly isGuarded: true | undefined;
  private readonly place: keyof typeof PLACE_WEIGHTS;
  private readonly hasEdits: true | undefined;
  private readonly disruption: Disruption | undefined;
  private readonly tools: Record<string, Traits> = {};
  private readonly actions: Action[] = [];
  private nextNumber = FIRST_NUMBER;

  constructor(seed: number) {
    this.random = new SeededRandom(seed);
    for (const [feature, [share]] of Object.entries(FEATURES))
      if (this.flip(share)) this.features.add(feature);
    this.channel = this.pickByWeight(CHANNEL_WEIGHTS);
    this.hasEdits = this.flip(EDITED_SHARE);
    this.disruption = this.hasEdits
      ? "deploy"
      : this.flip(0.22) && this.pickByWeight(DISRUPTION_WEIGHTS);
    // One cluster is enough, so it has only the team without a guardrail.
    const needsCluster = this.disruption === "killLeader" || this.disruption === "killWorker";
    this.isGuarded = this.flip(needsCluster ? 0 : 0.25);
    // Edits matter most in hand-written steps.
    this.place = this.pickByWeight({ ...PLACE_WEIGHTS, ...(this.hasEdits && { tools: 3 }) });
  }

  generate(): Story {
    const { random, actions, disruption, channel, isGuarded, place, tools } = this;
    actions.push({ do: "say", ...this.createMessage() });
    for (let left = random.integer(1, 5); left > 0; left--) this.addAction();
    if (disruption !== undefined) {
      const action = { do: disruption, at: this.drawMoment(this.hasEdits ? 0.5 : 0.8) };
      const last = this.flip(this.hasEdits ? 0.6 : 0) ? 1 : actions.length;
      actions.splice(random.integer(1, last), 0, action);
    }
    if (this.flip(0.12)) actions.push({ do: "delete", at: this.drawMoment(0.5) });
    const repeats = this.flip(0.7) && random.pick(["atOnce", "later"] as const);
    const hasLargeValues = this.flip(0.1);
    const shape =
      this.flip(channel === "ownRoute" ? 0.6 : 0) &&
      random.pick(["onlyTexts", "withNotes", "window", "summarized"] as const);
    // A disruption would move tasks to the other version.
    const startsTasks = listJobs(actions).some(({ isBackground }) => isBackground);
    const hasCanary = disruption ? undefined : this.flip(startsTasks ? 0.4 : 0.03);
    const story = { shape, channel, isGuarded, hasLargeValues, hasCanary, repeats, tools, actions };
    if (this.flip(isPage(channel) ? 0.25 : 0)) {
      return tidy({
        ...moveToChatAgent(story, random.pick(["chat", "tool", "innerTool"] as const)),
        interrupts: this.flip(0.5),
        isTemporary: this.flip(0.3),
      });
    }
    if (place === "tools") return tidy(story);
    return tidy(place === "generate" ? { ...story, place } : moveToStep(story, place));
  }

  private addAction(): void {
    const kind = this.pickByWeight(this.weighActions());
    const common = { at: this.drawMoment(0.55), which: this.random.pick([0, 1, 2]) || undefined };
    if (kind === "say" || kind === "edit") {
      this.actions.push({ do: kind, ...this.createMessage(), ...common });
    } else if (kind === "answer" || kind === "type") {
      this.actions.push({
        do: kind,
        saysNo: this.flip(0.3),
        answersTwice: this.flip(0.3),
        ...common,
      });
    } else if (kind === "retry") {
      if (this.flip(0.6)) this.actions.push({ do: "finish" });
      this.actions.push({ do: kind, startsOver: this.flip(0.5), ...common });
    } else this.actions.push({ do: kind, ...common });
  }

  /** Only the actions that can matter after the story so far have a weight. */
  private weighActions(): Record<
    Exclude<PlainAction, "delete" | "read" | "disconnect"> | "say" | "edit",
    number
  > {
    const { channel, actions } = this;
    const tools = Object.values(this.tools);
    const jobs = listJobs(actions);
    const messages = actions.filter((action) => "job" in action);
    const asks = tools.some(
      (tool) => tool.approval || tool.asks || tool.priceRises || tool.kind === "browser",
    );
    const mayFail =
      jobs.flatMap((job) => [job, ...job.rounds]).some(({ fault }) => fault === "fatal") ||
      tools.some((tool) => tool.failsStep) ||
      messages.some((message) => message.budget);
    const callsAgent = jobs.flatMap(listCalls).some((call) => typeof call !== "string");
    const maySwitch = channel === "storedChat" && actions.some((one) => one.do === "edit");
    return {
      say: 3,
      cancel: 1,
      finish: 1,
      answer: asks ? 3 : 0,
      type: asks && channel !== "tasks" ? 2 : 0,
      signal: tools.some((tool) => tool.awaitsSignal) ? 1 : 0,
      cancelCalled: callsAgent && channel === "tasks" ? 1 : 0,
      retry: mayFail ? 3 : 0,
      expire: messages.some((message) => message.hasDeadline) ? 2 : 0,
      edit: isPage(channel) ? 2 : 0,
      regenerate: isPage(channel) ? 1 : 0,
      reload: isPage(channel) ? 1 : 0,
      switchVersion: maySwitch ? 1 : 0,
    };
  }

  private createMessage(): Message {
    const { random } = this;
    const isSmallTalk = this.actions.length > 0 && this.flip(0.4);
    const job = isSmallTalk ? { id: this.createName("job"), rounds: [] } : this.createJob(0);
    const message = { job, isForbidden: this.isGuarded && this.uses("forbidden") };
    if (this.channel !== "tasks") return message;
    const startsTask = listCalls(job).some((call) => typeof call !== "string" && call.isBackground);
    const isEnsemble = this.place === "generate" ? undefined : this.uses("ensemble");
    return {
      ...message,
      whenBusy: this.flip(0.8) && this.pickByWeight({ steer: 2, interrupt: 1, reject: 1 }),
      user: this.uses("secondUser") && "bob",
      isElsewhere: this.isGuarded && this.uses("secondChat"),
      ensemble: isEnsemble && random.pick(["first", "majority", "merge"] as const),
      hasDeadline: this.uses("deadline"),
      budget: (this.uses("budget") ?? this.flip(startsTask ? 0.4 : 0)) && random.integer(1, 4),
    };
  }

  private createJob(depth: number): Job {
    const id = this.createName("job");
    const rounds = Array.from({ length: this.random.integer(1, depth === 0 ? 3 : 2) }, (_, n) => {
      const length = this.uses("parallelCalls") ? this.random.integer(2, 3) : 1;
      const calls = Array.from({ length }, () => this.createCall(depth));
      return { calls, handsOff: this.uses("handoff"), fault: n > 0 ? this.drawFault() : undefined };
    });
    return { id, rounds, fault: this.drawFault() };
  }

  private createCall(depth: number): Call {
    if (depth < CALL_DEPTH_MAX && this.uses("calledAgent")) {
      // That step has a typed input, so it can't get a report.
      const isBackground = this.place === "generate" ? undefined : this.uses("background");
      return isBackground ? this.createBackgroundJob(depth + 1) : this.createJob(depth + 1);
    }
    const known = Object.keys(this.tools);
    if (known.length > 0 && this.uses("equalCall")) return this.random.pick(known);
    const name = this.createName("pay");
    this.tools[name] = this.createTraits();
    return name;
  }

  private createBackgroundJob(depth: number): Job {
    const { rounds, ...job } = this.createJob(depth);
    const startsTask = depth < CALL_DEPTH_MAX && this.uses("nestedStart");
    const starts = startsTask ? [{ calls: [this.createBackgroundJob(depth + 1)] }] : [];
    const onReport = this.uses("reportJob") && this.createJob(CALL_DEPTH_MAX);
    return { ...job, rounds: [...starts, ...rounds], isBackground: true, onReport };
  }

  private createTraits(): Traits {
    const { random } = this;
    if (isPage(this.channel) && this.place === "tools" && this.uses("browser"))
      return { kind: "browser" };
    const approval = this.uses("approval") && random.pick(SIDES);
    if (this.uses("mcp")) {
      const faults = ["refuses", "drops", "gatewayFails"] as const;
      return { kind: "mcp", approval, bank: this.uses("bankFault") && random.pick(faults) };
    }
    const asks = this.uses("question") && random.pick([...SIDES, "inChat"] as const);
    const waits = { approval, asks, awaitsSignal: asks ? undefined : this.uses("signal") };
    const setsFacts = this.uses("facts");
    const common = {
      ...waits,
      reportsErrors: this.uses("report"),
      retries: this.uses("retry"),
      givesUp: this.uses("finalError"),
      isLimited: this.uses("limits"),
      setsFacts,
      notesCall: setsFacts && this.flip(0.4),
    };
    if (this.uses("readOnly")) {
      const bank = this.uses("bankFault") && random.pick(["hangs", "refuses"] as const);
      const ignoresSignal = bank === "hangs" || undefined;
      return { ...common, readOnly: true, notesSource: this.uses("source"), bank, ignoresSignal };
    }
    const edit = this.flip(this.hasEdits ? 0.7 : 0) && random.pick(EDITS);
    const isWorkflow = edit !== undefined || this.uses("workflow");
    const faultWeights = {
      refuses: 1,
      declines: 1,
      gatewayFails: 2,
      drops: 2,
      dropsTwice: 2,
      hangs: isWorkflow ? 0 : 1,
    };
    const onDoubt = this.uses("onDoubt") && this.pickByWeight({ sameKey: 1, ask: 2, repeat: 1 });
    // A crash can come between a name's first request without a key and the record of that.
    const mayLackKey = onDoubt === undefined && this.disruption === undefined;
    const ignoresKey = mayLackKey ? this.uses("noKey") : undefined;
    const mayCatch = !isWorkflow && !ignoresKey && (onDoubt ?? "sameKey") === "sameKey";
    return {
      ...(isWorkflow
        ? { kind: "workflow", sleeps: this.uses("sleep"), edit }
        : { once: this.uses("once"), isSlow: this.uses("slowTool") }),
      ...common,
      ...(ignoresKey && { ignoresKey, retries: undefined }),
      catchesErrors: mayCatch ? this.uses("caughtError") : undefined,
      ...(edit && !asks && { awaitsSignal: this.flip(0.5) }),
      priceRises: this.uses("risingPrice") && random.pick([1, 2] as const),
      undo: this.uses("undo") && this.drawUndo(),
      onDoubt,
      breaksAfterPaying: onDoubt === "ask" ? this.uses("unknownError") : undefined,
      bank: this.uses("bankFault") && this.pickByWeight(faultWeights),
      wrapsErrors: this.uses("wrappedError"),
      isEdited: approval === "staff" ? this.uses("edit") : undefined,
      failsStep: this.uses("failsStep"),
      isLong: this.uses("longResult"),
      isPrivate: this.isGuarded && this.uses("secret"),
    };
  }

  private drawUndo(): Traits["undo"] {
    if (this.uses("failingUndo")) return "fails";
    return this.uses("lostRefund") ? "drops" : "works";
  }

  private drawFault(): ModelFault | undefined {
    if (this.uses("passingFault")) return this.random.pick(PASSING_FAULTS);
    return this.uses("fatalFault") && "fatal";
  }

  private drawMoment(chance: number): number | undefined {
    return this.flip(chance) && this.random.integer(1, 5);
  }

  private createName(prefix: string): string {
    return `${prefix}${this.nextNumber++}`;
  }

  private uses(feature: Feature): true | undefined {
    const [, chance] = FEATURES[feature];
    return this.flip(this.features.has(feature) ? chance : 0);
  }

  private flip(chance: number): true | undefined {
    return this.random.chance(chance) || undefined;
  }

  private pickByWeight<Name extends string>(weights: Record<Name, number>): Name {
    const names = Object.keys(weights) as Name[];
    return this.random.pick(names.flatMap((name) => Array<Name>(weights[name]).fill(name)));
  }
}
