/** Plays the user and the operator of a program. The seed decides what they do. */
import { TriadError } from "@triad/protocol";
import type { TeamDefinition } from "triad";
import { type Reply, type TestConversation, testConversation } from "triad/testing";
import { oneOf, type Random, randomOf } from "../../steps/random-program.ts";
import type { Program } from "../program.ts";
import type { Observe } from "../trace.ts";
import { type Application, createApplication } from "./application.ts";
import { Cluster } from "./cluster.ts";
import { describeError } from "./interpreter.ts";
import { type Disruption, Services } from "./services.ts";

const ACTIONS_PER_MESSAGE = 8;

type Action = readonly [name: string, perform: () => Promise<Reply | undefined>];

export class Session {
  private readonly random: Random;
  private readonly observe: Observe;
  private readonly services: Services;
  private readonly application: Application;
  private readonly chat: TestConversation;
  private readonly cluster: Cluster;
  private readonly cancellations: Promise<unknown>[] = [];
  private undeployed: TeamDefinition | undefined;
  private hasRetried = false;

  constructor(program: Program, observe: Observe) {
    this.random = randomOf(~program.seed);
    this.observe = observe;
    this.services = new Services(observe, (disruption) => this.disrupt(disruption));
    this.application = createApplication(program, this.services, observe);
    this.undeployed = this.application.editedTeam;
    this.chat = testConversation(this.application.team, this.application.given);
    this.cluster = new Cluster(this.chat);
  }

  async play(): Promise<void> {
    const { chat, cluster, observe, application } = this;
    for (const message of application.messages) {
      let action: Action | undefined = ["say", () => chat.say(message, application.options)];
      for (let i = 0; action !== undefined && i < ACTIONS_PER_MESSAGE; i++) {
        const reply: Reply | undefined = await this.perform(action);
        await Promise.all(this.cancellations);
        if (reply === undefined) break;
        observe("reply", reply.task, reply);
        await cluster.observeTask(reply.task, observe);
        if (reply.status !== "completed") this.deploy();
        action = this.chooseAction(reply);
      }
    }
    observe("result", "facts", chat.facts);
    // The hashes of events depend on their timestamps.
    const events = chat.transcript.map(({ id: _id, prev: _prev, ...event }) => event);
    observe("conversation", "transcript", events);
    await cluster.observeHistory(observe);
  }

  /** Returns undefined if Triad rejects the action. */
  private async perform([name, perform]: Action): Promise<Reply | undefined> {
    this.observe("action", name, null);
    this.services.confirmationCode++;
    try {
      return await perform();
    } catch (error) {
      if (!(error instanceof TriadError)) throw error;
      this.observe("error", name, describeError(error));
      return undefined;
    }
  }

  private chooseAction({ status, question, awaitedSignals }: Reply): Action | undefined {
    const { chat, random } = this;
    if (status === "failed" && !this.hasRetried) {
      this.hasRetried = true;
      return ["retry", () => chat.retry()];
    }
    if (status !== "waiting") return undefined;
    if (random() < 0.1) return ["cancel", () => chat.cancel()];
    if (random() < 0.08) return ["wait", () => chat.wait("2h")];
    if (question !== undefined) return this.chooseAnswer();
    const [signal] = awaitedSignals ?? [];
    return signal && [`signal ${signal.name}`, () => chat.signal(signal.name, { parcels: 2 })];
  }

  private chooseAnswer(): Action {
    const { chat, cluster, random } = this;
    const open = cluster.findQuestion();
    const isAboutCall = open !== undefined && (open.question === undefined || open.undo === true);
    if (!isAboutCall) {
      const choices = open?.stop === undefined ? undefined : open.choices;
      const answer = oneOf(random, choices ?? ["yes", "yes", "yes", "no"]);
      return [`answer ${answer}`, () => chat.answer(answer)];
    }

    const verdicts = {
      done: { kind: "done", value: '"done by hand"' },
      repeat: { kind: "repeat" },
      failed: { kind: "late", hasFailed: true },
    } as const;
    const name = oneOf(random, ["done", "repeat", open.undo ? "done" : "failed"] as const);
    const resolve = (): Promise<Reply> => {
      cluster.resolve(open, verdicts[name]);
      return chat.wait(1);
    };
    return [`resolve ${name}`, resolve];
  }

  private disrupt(disruption: Disruption): void {
    if (disruption === "cancellation") {
      this.cancellations.push(this.perform(["cancel", () => this.chat.cancel()]));
      return;
    }
    this.deploy();
    this.observe("action", "crash", null);
    this.cluster.crashWorker();
  }

  private deploy(): void {
    if (this.undeployed === undefined) return;
    this.observe("action", "deploy", null);
    this.cluster.deploy(this.undeployed);
    this.undeployed = undefined;
  }
}
