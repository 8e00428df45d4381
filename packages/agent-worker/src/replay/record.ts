/**
 * Finds the recorded result of a call in the recording of a past task, for `triad replay`.
 *
 * - A call is found by its name and its whole input, and each record is used once.
 * - A call that only reads may use any equal read of its conversation, if no write lies between the
 *   two.
 */
import {
  type Dispatch,
  isWholeInput,
  type RecordedCall,
  type Recording,
  TOOL_PREFIX,
} from "@triad/protocol";
import type { TeamDefinition } from "../authoring/define.ts";
import { hasSameInput } from "../core/index.ts";
import { ASK_AGAIN } from "../effects/effect-call.ts";

export type Sought = Pick<RecordedCall, "name" | "input" | "inputDigest" | "like"> & {
  readonly plainDigest?: string;
};
export type AttemptAddress = Pick<Dispatch, "task" | "step" | "attempt">;

const isAlike = (call: RecordedCall, sought: Sought): boolean =>
  call.name === sought.name &&
  ((call.input === sought.input && isWholeInput(call.input)) || hasSameInput(call, sought));

export const hasEnded = ({ value, error }: RecordedCall): boolean =>
  value !== undefined || error !== undefined;

export class TaskRecord {
  /**
   * The names of the calls that only read, according to the new version, which may declare more of
   * them as `readOnly`. Tools that a step creates itself are added when it calls them.
   */
  readonly reads: Set<string>;
  private readonly past: Pick<Recording, "calls" | "earlier" | "later">;
  private readonly used = new Map<RecordedCall, AttemptAddress>();

  constructor({ agents }: TeamDefinition, past: Pick<Recording, "calls" | "earlier" | "later">) {
    const tools = agents.flatMap(({ tools: own = {} }) => Object.entries(own));
    const names = (readOnly: boolean): Set<string> =>
      new Set(
        tools.flatMap(([name, tool]) =>
          (tool.readOnly === true) === readOnly ? [TOOL_PREFIX + name] : [],
        ),
      );
    const writes = names(false);
    this.reads = new Set([...names(true)].filter((name) => !writes.has(name)));
    this.past = past;
  }

  isAction({ kind, name, readOnly }: RecordedCall): boolean {
    return kind === "question" || (kind === "deed" && readOnly !== true && !this.reads.has(name));
  }

  /**
   * The actions of the recorded task that the replay has not made. The approval for a retry is not
   * among them, because a record has only the last try of a call.
   */
  get leftOut(): readonly RecordedCall[] {
    return this.past.calls.filter(
      (call) => this.isAction(call) && !this.used.has(call) && call.name !== ASK_AGAIN,
    );
  }

  /**
   * The records that may answer this call, the best first. A failure or a model response that ended
   * an attempt is used again in the next attempt.
   */
  candidates(sought: Sought, place: AttemptAddress): readonly RecordedCall[] {
    const isHere = ({ task, step }: Omit<AttemptAddress, "attempt">): boolean =>
      task === place.task && step === place.step;
    const alike = this.past.calls.filter((call) => isAlike(call, sought));
    const free = alike.filter((call) => !this.used.has(call));
    const again = alike.filter((call) => {
      const use = this.used.get(call);
      return (
        use !== undefined &&
        isHere(use) &&
        use.attempt < place.attempt &&
        (call.kind === "model" || call.error !== undefined)
      );
    });
    return [...free.filter(isHere), ...again, ...free.filter((call) => !isHere(call))];
  }

  use(call: RecordedCall, place: AttemptAddress): RecordedCall {
    this.used.set(call, place);
    return call;
  }

  take(sought: Sought, place: AttemptAddress): RecordedCall | undefined {
    const [call] = this.candidates(sought, place);
    return call && this.use(call, place);
  }

  takeRead(sought: Sought, place: AttemptAddress): RecordedCall | undefined {
    const { earlier, calls, later } = this.past;
    const isWrite = (call: RecordedCall): boolean => call.kind === "deed" && this.isAction(call);
    const [own] = this.candidates(sought, place);
    const isAsBefore = own?.task === place.task && own.step === place.step;
    const skipped = (call: RecordedCall): boolean =>
      call.task === place.task && call.step < place.step && isWrite(call) && !this.used.has(call);
    if (own !== undefined && isAsBefore && !calls.some(skipped)) return this.use(own, place);
    let writes = earlier.filter(isWrite).length + [...this.used.keys()].filter(isWrite).length;
    const valid: RecordedCall[] = [];
    for (const call of [...earlier, ...calls, ...later]) {
      if (isWrite(call)) writes--;
      else if (writes === 0 && hasEnded(call) && isAlike(call, sought)) valid.push(call);
    }
    return (
      valid.find((call) => calls.includes(call)) ??
      valid.findLast((call) => earlier.includes(call)) ??
      valid[0]
    );
  }

  /** What the task's model was last told of omitted calls, up to this step. */
  findOmittedCalls(task: string, step: number): RecordedCall["omittedCalls"] {
    return this.past.calls.findLast(
      (call) => call.task === task && call.step <= step && call.omittedCalls !== undefined,
    )?.omittedCalls;
  }

  /** The value that the step has noted, such as its time. */
  noted(name: string, { task, step }: AttemptAddress, input?: string): string | undefined {
    return this.past.calls.find(
      (call) =>
        call.name === name &&
        call.task === task &&
        call.step === step &&
        (input === undefined || call.input === input),
    )?.value;
  }
}
