/**
 * Two lists for each person: the conversations in which they have written, and the files that they
 * have. An entry lasts as long as its conversation, so it outlives the person's tasks. The entry of
 * an upload lasts until the person's next task takes the file, or the upload expires.
 */
import { spaceOf } from "@triad/protocol";
import { keys } from "../records/keys.ts";
import type { ListingRecord, OwnedRecord } from "../records/user-records.ts";
import type { Application } from "../store/application.ts";
import { listExpiry, unlistExpiry } from "../store/expiries.ts";
import type { StateReader } from "../store/state-reader.ts";
import { nameKey, personOf } from "./person.ts";

/** No conversation has this id. */
const UPLOAD = "-";

const fileList = (user: string, file: string): string =>
  keys.ownedFile(personOf(spaceOf(file), user), file);

function addTo({ tx, rehearsal }: Application, list: string, conversation: string): void {
  if (rehearsal || tx.get(list + conversation) !== undefined) return;
  tx.put(list + conversation, { until: null });
  tx.put(keys.listing(conversation, list), { list });
}

const writerList = (user: string, conversation: string): string =>
  keys.written(nameKey(user), spaceOf(conversation));

export const hasWritten = (tx: StateReader, conversation: string, user: string): boolean =>
  tx.get(writerList(user, conversation) + conversation) !== undefined;

export function noteWriter(app: Application, conversation: string, user: string | undefined): void {
  if (user !== undefined) addTo(app, writerList(user, conversation), conversation);
}

/** A task of this user has brought the file into the conversation, or has made it there. */
export function noteFileOwner(
  app: Application,
  conversation: string,
  user: string | undefined,
  file: string,
): void {
  if (user === undefined) return;
  removeUpload(app, fileList(user, file) + UPLOAD);
  addTo(app, fileList(user, file), conversation);
}

export function noteUploader(app: Application, user: string, file: string, until: number): void {
  const key = fileList(user, file) + UPLOAD;
  removeUpload(app, key);
  app.tx.put(key, { until });
  listExpiry(app, "record", key, until);
}

function removeUpload(app: Application, key: string): void {
  const upload = app.tx.get(key) as OwnedRecord | undefined;
  if (upload === undefined) return;
  app.tx.remove(key);
  unlistExpiry(app, "record", key, upload.until ?? undefined);
}

/** To know a file's hash is not enough. */
export const ownsFile = (tx: StateReader, user: string, file: string): boolean =>
  tx.first(fileList(user, file), 1).size > 0;

/** The conversation is removed. Takes it out of at most `most` lists, and returns their number. */
export function unlistConversation(
  { tx }: Application,
  conversation: string,
  most: number,
): number {
  const listings = tx.first(keys.listings(conversation), most);
  for (const [key, record] of listings) {
    tx.remove((record as ListingRecord).list + conversation);
    tx.remove(key);
  }
  return listings.size;
}
