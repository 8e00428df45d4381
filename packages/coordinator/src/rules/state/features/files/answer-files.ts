/**
 * Collects the files that are attached to a task's answer, such as a report that a tool has
 * written. They count only once their step is committed, so a failed attempt and the loser of a
 * vote add none. An undo or a retry removes them again. Effects are the recorded calls of a step.
 *
 * A report.pdf of step 3 replaces the report.pdf of step 1. The files of one step all stay, because
 * two tools or subagents may have chosen the same name.
 */
import { type FileView, kindOf, limits, type TaskError } from "@triad/protocol";
import type { EffectRecord } from "../../records/effect-records.ts";
import type { TaskRecord } from "../../records/records.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { countMembers } from "../../tasks/execution/members.ts";

export const TOO_MANY_FILES: TaskError = {
  code: "TRIAD_STEP_INVALID",
  message: `an answer may have ${limits.FILES_MAX} files; store further ones with \`attach: false\``,
};

const isSameFile = (a: FileView, b: FileView): boolean => a.id === b.id && a.name === b.name;

const listEffectFiles = ({ outcome }: EffectRecord): readonly FileView[] =>
  outcome?.kind === "returned" ? (outcome.files ?? []) : [];

/** The files without duplicates, as a field for a record. The field is absent if there are none. */
export function buildFilesField(all: readonly FileView[]): {
  readonly files?: readonly FileView[];
} {
  const files = all.filter((file, at) => all.findIndex((other) => isSameFile(other, file)) === at);
  return files.length === 0 ? {} : { files };
}

/**
 * Adds a step's files to the task's answer. Returns undefined if the answer would have too many.
 */
export function addAnswerFiles<T extends TaskRecord>(
  task: T,
  files: readonly FileView[] = [],
): T | undefined {
  if (files.length === 0) return task;
  const remainingFiles = (task.outputFiles ?? []).filter(
    ({ name }) => !files.some((file) => file.name === name),
  );
  const outputFiles = [...remainingFiles, ...(buildFilesField(files).files ?? [])];
  const remainingFileSteps = (task.fileSteps ?? []).filter(([name]) =>
    remainingFiles.some((file) => file.name === name),
  );
  const fileSteps = [
    ...remainingFileSteps,
    ...files.map(({ name }) => [name, task.steps + 1] as const),
  ];
  return outputFiles.length > limits.FILES_MAX ? undefined : { ...task, outputFiles, fileSteps };
}

/**
 * Whether an undo of its step takes back the files of this call. Those of a tool without `undo`
 * stay, like its facts.
 */
export const losesFiles = (effect: EffectRecord): boolean =>
  effect.undone === true || kindOf(effect) === "note";

export function dropEffectFiles(task: TaskRecord, effects: readonly EffectRecord[]): TaskRecord {
  const lost = effects.flatMap(listEffectFiles);
  return dropFiles(task, (file) => lost.some((other) => isSameFile(other, file)));
}

/** Returns the task without the files that the steps from `first` on have added. */
export function dropFilesFromStep(tx: StateReader, task: TaskRecord, first: number): TaskRecord {
  const stepByFile = new Map(task.fileSteps);
  let trimmedTask = dropFiles(task, ({ name }) => (stepByFile.get(name) ?? 0) >= first);
  // A task of level 3 has not recorded which step added each file.
  const hasFileOfUnknownStep = (): boolean =>
    task.isIndexed !== true &&
    trimmedTask.outputFiles?.some(({ name }) => !stepByFile.has(name)) === true;
  for (let step = task.steps; step >= first && hasFileOfUnknownStep(); step--)
    for (let member = 0; member < countMembers(task); member++)
      trimmedTask = dropEffectFiles(trimmedTask, tx.effects(task.id, step, member));
  return trimmedTask;
}

function dropFiles(
  { outputFiles = [], ...rest }: TaskRecord,
  isLost: (file: FileView) => boolean,
): TaskRecord {
  const keptFiles = outputFiles.filter((file) => !isLost(file));
  return keptFiles.length === 0 ? rest : { ...rest, outputFiles: keptFiles };
}
