/**
 * Finds the files that users have sent in a conversation, and that reports of background tasks have
 * brought, also those that a summary covers. A thread reads each event once.
 */

import { CLUSTER_VOICE, type Dispatch, type FileView, type TranscriptEvent } from "@triad/protocol";
import { ExpiringMap } from "@triad/protocol/internal";

interface Known {
  readonly seq: number;
  /** The id of that event. It differs if the conversation has been changed or begun anew. */
  readonly root: string;
  readonly files: readonly FileView[];
}

export interface EventPages {
  /** At least one event before `before`, up to it. The last one has the id `next`. */
  readBefore(
    conversation: string,
    before: number,
    next: string,
    most: number,
  ): Promise<readonly TranscriptEvent[]>;
}

const FILES_KEPT = 65_536;

export const sentIn = (events: readonly TranscriptEvent[]): readonly FileView[] =>
  events.flatMap(({ by, files = [] }) => (by === "user" || by === CLUSTER_VOICE ? files : []));

export class SentFiles {
  private readonly kept = new ExpiringMap<Known>(FILES_KEPT);
  private readonly pages: EventPages;

  constructor(pages: EventPages) {
    this.pages = pages;
  }

  /** Oldest first. @throws TriadError if pages are missing or do not link */
  async of({ conversation, events, eventsTotal, root }: Dispatch): Promise<readonly FileView[]> {
    const known = this.kept.get(conversation);
    let files: readonly FileView[] = [];
    for (let [seq, id] = [eventsTotal, root]; seq > 0; ) {
      if (known?.root === id) {
        files = [...known.files, ...files];
        break;
      }
      const after = known !== undefined && known.seq < seq ? known.seq : 0;
      const page =
        events.at(-1)?.id === id
          ? events.filter((one) => one.seq > after)
          : await this.pages.readBefore(conversation, seq + 1, id, seq - after);
      files = [...sentIn(page), ...files];
      [seq, id] = [seq - page.length, page[0]?.prev ?? ""];
    }
    this.kept.set(conversation, { seq: eventsTotal, root, files }, files.length + 1);
    return files;
  }
}
