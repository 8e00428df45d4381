/**
 * Gives a step its typed input. Parsing is not deterministic: a schema may generate an id or read
 * the clock, and a deployment may change it. So the input is parsed once and recorded, and replays
 * and later steps of the same agent get the recorded value. The record is a note in the step's
 * journal (effects/journal/input-notes.ts). A new schema adds another note, and a rollback uses the
 * earlier one again.
 *
 * If a new schema would change or reject that value, the step stops for an operator. "keep"
 * continues with the recorded value, and "redo" applies the new schema.
 */
import { hash } from "node:crypto";
import {
  type Dispatch,
  limits,
  loadOutcome,
  messageOf,
  TriadError,
  utf8Length,
} from "@triad/protocol";
import type { Checked } from "../authoring/answer-schema.ts";
import { describeInputSchema, digestName } from "../authoring/input/input-schema.ts";
import { mergeInput, restoreRandomParts } from "../authoring/input/merge-input.ts";
import { parseInput, readGivenInput, readRawInput } from "../authoring/input/parse-input.ts";
import { reparseInput } from "../authoring/input/reparse-input.ts";
import {
  fillByParsing,
  fillFrom,
  listUnstorableFields,
} from "../authoring/input/unstorable-fields.ts";
import {
  applyDiff,
  createDiff,
  hasOwnValues,
  hasUnstorableParts,
  isPlainObject,
  UNSTORABLE_DIFF,
  type ValueDiff,
} from "../authoring/input/value-diff.ts";
import type { OpenInput } from "../authoring/loop-turn.ts";
import type { AnswerSchema } from "../authoring/turn.ts";
import { toStepFailure } from "../effects/errors/step-failure.ts";
import type { InputNotes } from "../effects/journal/input-notes.ts";
import { findIgnoredField, HANDOFF_ADVICE, needsHandoffInput } from "./handoff-output.ts";
import { describeInputChange } from "./input-change.ts";
import type { TurnInTeam } from "./turn/turn-dependencies.ts";

/** The value of a PARSED_INPUT_NOTE, as JSON. */
interface InputRecord {
  /** A digest of the agent's name and the raw input. The record counts only for these. */
  readonly source: string;
  /** The digest of the JSON Schema, if there is one. */
  readonly schema: string | undefined;
  /** The digests of the names of the schema's fields. */
  readonly names: readonly string[];
  readonly version: string | undefined;
  /** How the parsed value differs from the raw input. */
  readonly diff: ValueDiff;
  /** The digest of the new value that an operator has declined with "keep". */
  readonly declined?: string | undefined;
}

interface StepInputParts {
  readonly dispatch: Dispatch;
  readonly schema: AnswerSchema<unknown>;
  readonly notes: InputNotes;
  readonly dependencies: Pick<TurnInTeam, "memory" | "version" | "warned" | "findPastInput">;
  warn(message: string): void;
}

const DIGEST_LENGTH = 16;
/** Leaves room for the other fields of a record. */
const DIFF_BYTES_MAX = limits.BODY_BYTES_MAX - 1_024;
const FIELDS_NAMED_MAX = 3;

const digestText = (text: string): string =>
  hash("sha256", text, "base64url").slice(0, DIGEST_LENGTH);

/** Whether this agent has worked on this input before, in this step or in an earlier one. */
export function hasAcceptedInput(dispatch: Dispatch): boolean {
  const { effects, openEffects, events, task, agent, step, inputFromStep } = dispatch;
  if (effects?.length || openEffects?.length) return true;
  if (step === 1 || inputFromStep === step - 1) return false;
  return events.some(
    (one) => one.type === "step" && one.task === task && one.by === agent && one.step < step,
  );
}

export class StepInput implements OpenInput {
  private readonly parts: StepInputParts;
  private readonly source: string;

  constructor(parts: StepInputParts) {
    const { agent, input } = parts.dispatch;
    this.parts = parts;
    this.source = digestText(`${agent} ${input}`);
  }

  async read(): Promise<unknown> {
    const { dispatch, notes, dependencies } = this.parts;
    const stepRecords = await this.loadRecords(notes.listParsed());
    const records =
      stepRecords.length > 0 ? stepRecords : await this.loadRecords([dispatch.parsedInput]);
    const last = records.at(-1);
    if (last === undefined) return this.parseFirstTime();

    // After a rollback, the record of the old schema counts again.
    const ofSchema = records.filter((one) => this.isOfThisSchema(one));
    // A JSON Schema does not show transforms, so any other version may parse the input differently.
    const current = ofSchema.findLast(({ version }) => version === dependencies.version);
    const record = current ?? ofSchema.at(-1);
    if (record === undefined) return this.parseAgain(last);

    await this.checkHandoffOutput(stepRecords.length === 0, () => this.applyDiff(record.diff));
    if (current === undefined) return this.parseAgain(record);

    const value = await this.restore(record.diff);
    // The agent's next step gets the last record of this one.
    if (record !== stepRecords.at(-1)) notes.deferParsed(JSON.stringify(record));
    return value;
  }

  /** If the step has made no call, nothing will replay it, so it needs no record. */
  noteFinish(): void {
    if (!this.parts.notes.hasRecordedCalls) this.parts.notes.deferParsed(undefined);
  }

  private async parseFirstTime(): Promise<unknown> {
    const { dispatch, schema, notes, dependencies } = this.parts;
    const parsed = await parseInput(dispatch.input, schema);
    if ("problem" in parsed) {
      // A task that began on release 0.9.0 has no record, even if the agent has accepted its input.
      if (hasAcceptedInput(dispatch)) await this.stopAsInvalid(parsed.problem, false);
      const advice = needsHandoffInput(dispatch) ? `. ${HANDOFF_ADVICE}` : "";
      throw this.createError(parsed.problem + advice);
    }
    await this.checkHandoffOutput(true, () => parsed.value);
    if (notes.hasRecordedCalls) notes.requireExactMatches();

    // `triad replay` tries the new schema's transforms, but keeps the default values that the
    // original task got.
    const originalRecord = JSON.parse(
      dependencies.findPastInput?.() ?? "null",
    ) as InputRecord | null;
    const isReplay = originalRecord?.source === this.source;
    return this.recordValue(
      isReplay ? this.merge(originalRecord, parsed.value).changed : parsed.value,
    );
  }

  private async parseAgain(last: InputRecord): Promise<unknown> {
    const { dispatch, notes, dependencies } = this.parts;
    // Decide whether the schema has really changed. Within one version it has not, although a
    // schema that reads the clock looks different in each process. And without a JSON Schema, no
    // change can be seen.
    const isSameCode = last.version !== undefined && last.version === dependencies.version;
    const hasSchemaChanged = !isSameCode && last.schema !== this.schemaDigest;
    const mayStop = dispatch.undoes !== true;

    const parsed = await this.reparse(last, hasSchemaChanged);
    if ("problem" in parsed) {
      const mayNeedField = !isSameCode && this.schemaDigest === undefined;
      if (mayStop && (hasSchemaChanged || (mayNeedField && this.lacksField(last, parsed))))
        await this.stopAsInvalid(parsed.problem, true);
      const value = await this.restore(last.diff);
      // An undo saves nothing, so that it does not decide for a later retry of its task.
      if (mayStop) await this.saveDiff(last.diff, last.declined);
      return value;
    }

    // `changed` follows the new schema, and `kept` preserves the recorded values. `conflict` is the
    // path of a field in which they disagree, so that an operator has to choose.
    const { changed, kept, conflict } = this.merge(last, parsed.value);
    if (conflict === undefined) return this.recordValue(changed);
    if (!mayStop) return kept;

    const field = conflict.length === 0 ? "its input" : `the field "${conflict.join(".")}"`;
    const reason = `the new \`input\` of agent "${dispatch.agent}" would change ${field}`;
    const declined = digestText(JSON.stringify(createDiff(changed, readRawInput(dispatch.input))));
    const isUndecided = !isSameCode && declined !== last.declined;
    const answer = isUndecided
      ? await notes.stop({ reason, mayKeep: true, input: describeInputChange(kept, changed) })
      : "keep";
    return answer === "keep" ? this.recordValue(kept, declined) : this.recordValue(changed);
  }

  private async reparse(last: InputRecord, hasSchemaChanged: boolean): Promise<Checked> {
    const { dispatch, schema } = this.parts;
    const recorded = this.applyDiff(last.diff);
    const parse = (): Promise<Checked> => reparseInput(dispatch.input, schema, recorded);
    if (hasSchemaChanged) return parse();

    // The deployment may not have touched the schema, and must then not stop or fail the task.
    try {
      const first = await parse();
      if ("problem" in first || this.merge(last, first.value).conflict === undefined) return first;
      const second = await parse();
      return "problem" in second
        ? first
        : { value: restoreRandomParts(recorded, first.value, second.value) };
    } catch (error) {
      // A transform may reject an input by throwing, which counts like a failed refinement.
      return { problem: messageOf(error) };
    }
  }

  /** Whether the schema demands a field that the recorded value does not have. */
  private lacksField({ diff }: InputRecord, { fields = [] }: { fields?: readonly string[] }) {
    const recorded = this.applyDiff(diff);
    return isPlainObject(recorded) && fields.some((field) => !Object.hasOwn(recorded, field));
  }

  /** Records a parsed value, and returns it as a replay will get it. */
  private async recordValue(value: unknown, declined?: string): Promise<unknown> {
    const raw = readRawInput(this.parts.dispatch.input);
    const fullDiff = createDiff(value, raw);
    const diff =
      utf8Length(JSON.stringify(fullDiff)) <= DIFF_BYTES_MAX ? fullDiff : UNSTORABLE_DIFF;
    const stored = applyDiff(diff, raw);
    await this.saveDiff(diff, declined);
    if (!hasUnstorableParts(diff)) return stored;

    this.warnOfUnstorable(listUnstorableFields(stored));
    return fillFrom(stored, value);
  }

  private async saveDiff(diff: ValueDiff, declined: string | undefined): Promise<void> {
    const { notes, dependencies } = this.parts;
    const { source, schemaDigest: schema } = this;
    const names = describeInputSchema(this.parts.schema).nameDigests;
    const record: InputRecord = {
      source,
      schema,
      names,
      version: dependencies.version,
      diff,
      declined,
    };
    notes.deferParsed(JSON.stringify(record));
    // The schema may have generated a value, such as a new id. Record it first, because code
    // outside of effects may use it too, for example in a log or in live text.
    if (hasOwnValues(diff) && !notes.hasRecordedCalls) await notes.untilRecorded();
  }

  /**
   * Rebuilds a recorded value. The parts that could not be stored, such as instances of classes,
   * are parsed again.
   */
  private async restore(diff: ValueDiff): Promise<unknown> {
    const { dispatch, schema } = this.parts;
    const stored = this.applyDiff(diff);
    const filled: Checked = hasUnstorableParts(diff)
      ? await fillByParsing(stored, dispatch.input, schema)
      : { value: stored };
    if ("value" in filled) return filled.value;

    await this.stopAsInvalid(filled.problem, false);
    throw this.createError(filled.problem);
  }

  /**
   * Stops the step for an operator, and returns only if they answer "keep". An undo never stops, so
   * it throws.
   */
  private async stopAsInvalid(problem: string, mayKeep: boolean): Promise<void> {
    const { dispatch, notes } = this.parts;
    const error = this.createError(problem);
    const stop = { reason: error.message, mayKeep, end: toStepFailure(error).error };
    if (dispatch.undoes === true || (await notes.stop(stop)) === "redo") throw error;
  }

  /**
   * Catches a likely mistake: the previous agent has put data into its hand-off's `output`, but
   * this agent's input has another value for that field.
   * @param isNew the step has no record of its input yet
   */
  private async checkHandoffOutput(isNew: boolean, readValue: () => unknown): Promise<void> {
    const { dispatch, schema, notes, dependencies } = this.parts;
    if (!isNew || notes.hasRecordedCalls || !needsHandoffInput(dispatch)) return;

    const field = await findIgnoredField(dispatch, dependencies.memory, schema, readValue);
    if (field === undefined) return;
    const message = `the hand-off to agent "${dispatch.agent}" has another "${field}" in its \`output\` than the agent would get as its input. ${HANDOFF_ADVICE}`;
    throw new TriadError("TRIAD_INPUT_INVALID", message, {
      agent: dispatch.agent,
      isNonRetryable: true,
    });
  }

  private warnOfUnstorable(paths: readonly (readonly string[])[]): void {
    const { dispatch, dependencies, warn } = this.parts;
    const names = paths.map((path) => ["input", ...path].join(".").replace(/\.\d+\b/g, "[]"));
    const fields = [...new Set(names)].slice(0, FIELDS_NAMED_MAX).join(", ");
    const key = `${dispatch.agent} unstorable input`;
    if (dependencies.warned.has(key)) return;

    dependencies.warned.add(key);
    warn(
      `the parsed value of ${fields} can't be stored, so it is parsed again at each start of the step, and may change. Let the schema return plain data, dates, maps or sets, and create instances of classes in the step`,
    );
  }

  private async loadRecords(
    outcomes: readonly Dispatch["parsedInput"][],
  ): Promise<readonly InputRecord[]> {
    const { memory } = this.parts.dependencies;
    const records: InputRecord[] = [];
    for (const outcome of outcomes) {
      if (outcome?.kind !== "returned") continue;
      const { value } = await loadOutcome(outcome, (body) => memory.readBody(body));
      records.push(JSON.parse(value) as InputRecord);
    }
    return records.filter(({ source }) => source === this.source);
  }

  private get schemaDigest(): string | undefined {
    return describeInputSchema(this.parts.schema).digest;
  }

  private isOfThisSchema({ schema, version }: InputRecord): boolean {
    const { schemaDigest: digest } = this;
    return (
      schema === digest && (digest !== undefined || version === this.parts.dependencies.version)
    );
  }

  private merge({ diff, names }: InputRecord, parsed: unknown): ReturnType<typeof mergeInput> {
    const { dispatch, schema } = this.parts;
    const recordedFieldDigests = new Set(names);
    return mergeInput(this.applyDiff(diff), parsed, readGivenInput(dispatch.input, schema), {
      addsField: describeInputSchema(schema).nameDigests.some(
        (name) => !recordedFieldDigests.has(name),
      ),
      hadField: (name) => recordedFieldDigests.has(digestName(name)),
    });
  }

  private applyDiff(diff: ValueDiff): unknown {
    return applyDiff(diff, readRawInput(this.parts.dispatch.input));
  }

  private createError(problem: string): TriadError {
    const { agent, actor, inputFromStep } = this.parts.dispatch;
    const schema = actor ? `the handler of actor "${agent}"` : `the \`input\` of agent "${agent}"`;
    const what = inputFromStep === undefined ? "the input" : "the input of the hand-off";
    return new TriadError("TRIAD_INPUT_INVALID", `${what} does not fit ${schema}: ${problem}`, {
      agent,
      isNonRetryable: true,
      ...(inputFromStep === undefined && { isCustomersFault: true }),
    });
  }
}
