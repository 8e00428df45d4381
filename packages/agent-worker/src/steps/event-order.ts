/** Gives the fields of events and files a fixed order, so that replays see identical JSON. */
import type { FileView, TranscriptEvent } from "@triad/protocol";

/**
 * Puts the fields in a fixed order. Events from a coordinator's memory and from its disk then
 * serialize the same in every start.
 */
export function orderEventFields({
  seq,
  prev,
  id,
  type,
  at,
  task,
  step,
  by,
  text,
  body,
  facts,
  files,
}: TranscriptEvent): TranscriptEvent {
  return {
    seq,
    type,
    at,
    task,
    step,
    by,
    text,
    facts,
    ...(body === undefined ? {} : { body }),
    ...(files === undefined ? {} : { files: files.map(orderFileFields) }),
    id,
    prev,
  };
}

export const orderFileFields = ({ id, name, type, bytes }: FileView): FileView => ({
  id,
  name,
  type,
  bytes,
});
