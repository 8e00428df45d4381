/**
 * The active actors, each with its state and its thread. core/actor decides what may happen next.
 */
import {
  type ActorInput,
  type ActorOutput,
  type ActorState,
  IDLE_ACTOR,
  stepActor,
} from "../../core/index.ts";

interface Actor {
  state: ActorState;
  thread: number | undefined;
}

export class Actors {
  private readonly byKey = new Map<string, Actor>();
  /** Called with the number of steps in all mailboxes. */
  private readonly mailboxDepth: (steps: number) => void;
  private queuedMessages = 0;

  constructor(mailboxDepth: (steps: number) => void) {
    this.mailboxDepth = mailboxDepth;
  }

  get(key: string): Actor | undefined {
    return this.byKey.get(key);
  }

  /** Passes an input to an actor and returns what must be done, in order. */
  feed(key: string, input: ActorInput): readonly ActorOutput[] {
    const actor = this.byKey.get(key) ?? { state: IDLE_ACTOR, thread: undefined };
    const before = mailboxOf(actor.state);
    const { state, outputs } = stepActor(actor.state, input);
    actor.state = state;
    this.byKey.set(key, actor);
    this.queuedMessages += mailboxOf(state) - before;
    this.mailboxDepth(this.queuedMessages);
    return outputs;
  }

  /** Removes an actor that is idle. */
  passivate(key: string): void {
    if (this.byKey.get(key)?.state.phase === "idle") this.byKey.delete(key);
  }
}

function mailboxOf(state: ActorState): number {
  return state.phase === "idle" ? 0 : state.mailbox.length;
}
