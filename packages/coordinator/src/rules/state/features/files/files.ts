/**
 * Tracks the files that users upload and agents create, and enforces the file quotas of tenants
 * (`space`) and users. The state has only their metadata. The bytes are an object in the file
 * store.
 *
 * An object is first an upload (`beginUpload`), and becomes a file once it is complete (`addFile`).
 * The file is kept while a conversation holds it (`holdFiles`), or until it expires unused. Its
 * object is then marked as garbage, which a coordinator deletes from the store.
 */
import {
  type AddFile,
  type BeginUpload,
  type CommandResult,
  type DropObjects,
  type FileView,
  type ForgetUploads,
  limits,
  type OpenTask,
  spaceOf,
} from "@triad/protocol";
import {
  getPersonBytes,
  hasUploaded,
  noteFileOwner,
  noteUploader,
  ownsFile,
  removeUpload,
} from "../../accounts/owners.ts";
import { toPersonKey } from "../../accounts/person.ts";
import type { FileRecord } from "../../records/file-records.ts";
import { keys } from "../../records/keys.ts";
import type { TaskRecord } from "../../records/records.ts";
import { type Application, ok, refuseCommand } from "../../store/application.ts";
import { listOrigins } from "../../store/callers.ts";
import { cancelExpiry, scheduleExpiry } from "../../store/expiries.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { TOO_MANY_FILES } from "./answer-files.ts";

const MIB = 1024 * 1024;
/** Without `userFileMib`, one user's files may take this share of the tenant's limit. */
export const USER_SHARE = 0.25;

export const readFileRecord = (tx: StateReader, id: string): FileRecord | undefined =>
  tx.get(keys.file(id));

/**
 * Returns the file if the task's conversation holds it, or the conversation of a task that has
 * called or started it.
 */
export function findTaskFile(
  tx: StateReader,
  task: TaskRecord,
  id: string,
): FileRecord | undefined {
  return listOrigins(tx, task).some(({ conversation }) => hasFile(tx, conversation, id))
    ? readFileRecord(tx, id)
    : undefined;
}

/** A branch of a chat also has the files of the branches that it comes from. */
function hasFile(tx: StateReader, conversation: string, id: string): boolean {
  const holds = (one: string): boolean => tx.get(keys.heldFile(one, id)) !== undefined;
  return (
    holds(conversation) ||
    (tx.conversation(conversation)?.sources ?? []).some(([source]) => holds(source))
  );
}

export const readStoredBytes = (tx: StateReader, space: string): number =>
  tx.get(keys.stored(space))?.storedBytes ?? 0;

export function addStoredBytes({ tx }: Application, space: string, bytes: number): void {
  const storedBytes = readStoredBytes(tx, space) + bytes;
  if (storedBytes === 0) tx.remove(keys.stored(space));
  else tx.put(keys.stored(space), { storedBytes });
}

function getSpaceLimit(tx: StateReader, space: string): number {
  const { fileMib } = tx.space(space)?.limits ?? {};
  return fileMib === undefined ? limits.SPACE_FILE_BYTES_DEFAULT : fileMib * MIB;
}

function getUserLimit(tx: StateReader, space: string): number {
  const team = tx.team();
  if (team?.userFileMib !== undefined) return team.userFileMib * MIB;
  return USER_SHARE * getSpaceLimit(tx, space);
}

function checkUserQuota(
  tx: StateReader,
  user: string | undefined,
  { id, bytes }: Pick<FileView, "id" | "bytes">,
): CommandResult | undefined {
  if (user === undefined) return undefined;
  const bytesMax = getUserLimit(tx, spaceOf(id));
  const fits = getPersonBytes(tx, toPersonKey(spaceOf(id), user)) + bytes <= bytesMax;
  if (fits || ownsFile(tx, user, id)) return undefined;
  return refuseCommand("TRIAD_FILES_FULL", `one user may have ${bytesMax / MIB} MiB of files`, {
    bytesMax,
  });
}

function checkSpaceQuota(tx: StateReader, space: string, bytes: number): CommandResult | undefined {
  const bytesMax = getSpaceLimit(tx, space);
  // The default tenant has the empty name, and no quota.
  if (space === "" || readStoredBytes(tx, space) + bytes <= bytesMax) return undefined;
  return refuseCommand(
    "TRIAD_FILES_FULL",
    `space ${space} may have ${bytesMax / MIB} MiB of files`,
    {
      bytesMax,
    },
  );
}

/**
 * The separately stored texts (bodies) of a request count towards the file quotas (input-store.ts).
 */
export function checkBodyQuotas(
  tx: StateReader,
  { task, user }: OpenTask,
  bytes: number,
): CommandResult | undefined {
  if (bytes === 0) return undefined;
  const refusal =
    checkSpaceQuota(tx, spaceOf(task), bytes) ?? checkUserQuota(tx, user, { id: task, bytes });
  return refusal && { ...refusal, message: `${refusal.message}, and a long message counts as one` };
}

export function beginUpload(app: Application, { object, by, space }: BeginUpload): CommandResult {
  if (app.tx.get(keys.upload(object)) !== undefined) return { outcome: "duplicate" };
  // The size is not known yet, so this only asks for room for one byte.
  const quotaRefusal = checkSpaceQuota(app.tx, space, 1);
  if (quotaRefusal !== undefined) return quotaRefusal;
  // The writer gives up after half of this time.
  const until = app.at + 2 * limits.UPLOAD_MS;
  app.tx.put(keys.upload(object), { by, until });
  scheduleExpiry(app, "upload", object, until);
  return ok;
}

/** Returns whether the object was being written. */
function endUpload(app: Application, object: string): boolean {
  const upload = app.tx.get(keys.upload(object));
  if (upload === undefined) return false;
  app.tx.remove(keys.upload(object));
  cancelExpiry(app, "upload", object, upload.until);
  return true;
}

export function expireUpload(app: Application, object: string): void {
  if (endUpload(app, object)) app.tx.put(keys.garbage(object), { at: app.at });
}

/**
 * Turns a finished upload into a file. `made` is set if a task has created the file, and says
 * whether to attach it to the task's answer, now or when the step is committed (`atCommit`).
 */
export function addFile(
  app: Application,
  { object, file, made, replaces, user }: AddFile,
): CommandResult {
  const { tx } = app;
  const existing = readFileRecord(tx, file.id);
  if (tx.get(keys.upload(object)) === undefined)
    return existing === undefined
      ? refuseCommand("TRIAD_FILE_UNAVAILABLE", "the upload took too long")
      : { outcome: "duplicate" };
  const creatingTask = made === undefined ? undefined : tx.task(made.task);
  const refusal =
    (existing === undefined ? checkSpaceQuota(tx, spaceOf(file.id), file.bytes) : undefined) ??
    checkUserQuota(tx, user ?? creatingTask?.user, file) ??
    (made && checkCreatingTask(tx, creatingTask, file, made.attach));
  if (refusal !== undefined) return refusal;
  endUpload(app, object);
  // The same bytes are now stored twice. The new object becomes garbage, unless it is meant to
  // replace the old one.
  const keepsOldObject = existing !== undefined && existing.object !== replaces;
  if (existing === undefined) addStoredBytes(app, spaceOf(file.id), file.bytes);
  else
    tx.put(keys.garbage(keepsOldObject ? object : existing.object), { at: app.at, file: file.id });
  const { isShared: wasShared, ...record }: FileRecord = keepsOldObject
    ? existing
    : { ...(existing ?? { type: file.type, bytes: file.bytes, uses: 0 }), object };
  const until = app.at + limits.UNUSED_FILE_MS;
  cancelExpiry(app, "file", file.id, record.until);
  scheduleExpiry(app, "file", file.id, until);
  const isSameUploader = wasShared !== true && user !== undefined && hasUploaded(tx, user, file.id);
  // `until` is set while an upload waits to be used. If that may be somebody else's, neither
  // uploader can delete the file (`forgetUploads`).
  const isShared = record.until !== undefined && !isSameUploader;
  tx.put(keys.file(file.id), { ...record, until, ...(isShared && { isShared }) });
  if (user !== undefined) noteUploader(app, user, file, until);
  // A subagent makes its files for its callers too.
  for (const task of creatingTask === undefined ? [] : listOrigins(tx, creatingTask)) {
    holdFiles(app, task, [file]);
    if (made?.attach === true && made.atCommit !== true && task.phase !== "ended")
      app.putTask({ ...task, outputFiles: [...listOtherFiles(task, file), file] });
  }
  return ok;
}

/** A file replaces an earlier one with its name. */
const listOtherFiles = ({ outputFiles = [] }: TaskRecord, file: FileView): readonly FileView[] =>
  outputFiles.filter(({ name }) => name !== file.name);

function checkCreatingTask(
  tx: StateReader,
  task: TaskRecord | undefined,
  file: FileView,
  attach: boolean,
): CommandResult | undefined {
  if (task === undefined || task.phase === "ended")
    return refuseCommand("TRIAD_CANCELLED", "the task has ended");
  if (
    !attach ||
    listOrigins(tx, task).every((one) => listOtherFiles(one, file).length < limits.FILES_MAX)
  )
    return undefined;
  return refuseCommand(TOO_MANY_FILES.code, TOO_MANY_FILES.message);
}

export function dropObjects(app: Application, { objects, abandoned }: DropObjects): CommandResult {
  for (const object of objects) {
    if (abandoned) expireUpload(app, object);
    else app.tx.remove(keys.garbage(object));
  }
  return ok;
}

/**
 * Returns an error if one of a request's files does not exist. Another tenant's file counts as
 * missing, and with `byUser` so does another user's.
 */
export function checkRequestFiles(
  tx: StateReader,
  { task, files = [], user = "", byUser }: OpenTask,
): CommandResult | undefined {
  const isForeign = (id: string): boolean =>
    spaceOf(id) !== spaceOf(task) || (byUser !== undefined && !ownsFile(tx, user, id));
  const missing = files.find(({ id }) => isForeign(id) || readFileRecord(tx, id) === undefined);
  return (
    missing &&
    refuseCommand("TRIAD_FILE_NOT_FOUND", `there is no file ${missing.id}; upload it again`, {
      file: missing.id,
    })
  );
}

/**
 * Gives a request's files to its conversation. Returns them as a field for its input or its event.
 */
export function takeFiles(
  app: Application,
  command: OpenTask,
): { readonly files?: readonly FileView[] } {
  const files = (command.files ?? []).flatMap(({ id, name }) => {
    const file = readFileRecord(app.tx, id);
    return file === undefined ? [] : [{ id, name, type: file.type, bytes: file.bytes }];
  });
  holdFiles(app, command, files);
  return files.length === 0 ? {} : { files };
}

/** Adds a reference from the conversation to each file, which then no longer expires as unused. */
export function holdFiles(
  app: Application,
  { conversation, user }: Pick<TaskRecord, "conversation" | "user">,
  files: readonly FileView[],
): void {
  const { tx } = app;
  for (const view of files) {
    const { id, name } = view;
    const { until, ...file } = readFileRecord(tx, id)!;
    const isNew = tx.get(keys.heldFile(conversation, id)) === undefined;
    cancelExpiry(app, "file", id, until);
    if (isNew) tx.put(keys.heldFile(conversation, id), { at: app.at, name });
    tx.put(keys.file(id), { ...file, uses: file.uses + Number(isNew) });
    noteFileOwner(app, conversation, user, view);
  }
}

/**
 * Call this when the conversation is removed. Releases at most `countMax` of its files, and returns
 * their number.
 * @param isForgotten whether it is deleted on request. A file that no other conversation holds is
 *   then removed at once, even if the same bytes were uploaded again
 */
export function releaseFiles(
  app: Application,
  conversation: string,
  isForgotten: boolean,
  countMax: number,
): number {
  const prefix = keys.heldFiles(conversation);
  const referenceKeys = [...app.tx.first(prefix, countMax).keys()];
  for (const key of referenceKeys) {
    app.tx.remove(key);
    const id = key.slice(prefix.length);
    const file = readFileRecord(app.tx, id);
    if (file === undefined) continue;
    const { until, ...rest } = file;
    const isRemovedNow = isForgotten && file.uses === 1;
    if (isRemovedNow) cancelExpiry(app, "file", id, until);
    storeOrRemoveFile(app, id, { ...(isRemovedNow ? rest : file), uses: file.uses - 1 });
  }
  return referenceKeys.length;
}

/** A file stays if a conversation has it, or if somebody else has uploaded the same bytes. */
export function forgetUploads(app: Application, { user, files }: ForgetUploads): CommandResult {
  for (const id of files) {
    if (!hasUploaded(app.tx, user, id)) continue;
    removeUpload(app, user, id);
    const file = readFileRecord(app.tx, id);
    if (file === undefined || file.isShared === true) continue;
    cancelExpiry(app, "file", id, file.until);
    expireFile(app, id);
  }
  return ok;
}

/** Call this when no task has taken the file's latest upload in time. */
export function expireFile(app: Application, id: string): void {
  const file = readFileRecord(app.tx, id);
  if (file === undefined) return;
  const { until: _, ...rest } = file;
  storeOrRemoveFile(app, id, rest);
}

function storeOrRemoveFile(app: Application, id: string, file: FileRecord): void {
  if (file.uses > 0 || file.until !== undefined) {
    app.tx.put(keys.file(id), file);
    return;
  }
  app.tx.remove(keys.file(id));
  app.tx.put(keys.garbage(file.object), { at: app.at, file: id });
  addStoredBytes(app, spaceOf(id), -file.bytes);
}
