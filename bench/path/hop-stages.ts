/** Follows one hop through the records of all processes that take part in it. */

/** The records of one process, ordered by time. */
export interface Notes {
  readonly times: readonly number[];
  readonly events: readonly string[];
}

export interface Step {
  readonly worker: string;
  readonly atMs: number;
}

export interface HopTimes {
  /** One time per entry of STAGES. */
  readonly stagesMs: readonly number[];
  readonly ownFlushMs: number;
}

export const STAGES: readonly string[] = [
  "step begins → its result leaves the worker",
  "bus",
  "leader decodes, plans, appends → append leaves",
  "bus",
  "faster follower takes it → flush begins",
  "flush",
  "flush ends → acknowledgement leaves",
  "bus",
  "leader waits for its own flush",
  "commit, apply, dispatch leaves",
  "bus",
  "worker takes it → frame to its thread",
  "thread wakes, step begins",
];

/**
 * Returns undefined if a record is missing, for example because the leader changed or a message was
 * sent twice.
 */
export function followHop(
  notes: ReadonlyMap<string, Notes>,
  leader: string,
  from: Step,
  to: Step,
): HopTimes | undefined {
  const find = (process: string, after: number, wanted: (event: string) => boolean): number => {
    const at = nextAt(notes.get(process), after, wanted);
    return at > to.atMs ? Number.NaN : at;
  };
  const sent = find(from.worker, from.atMs, (event) => event.endsWith(`.${leader}.propose`));
  const taken = find(
    leader,
    sent,
    (event) => event.startsWith("in ") && event.endsWith(`.${leader}.propose`),
  );
  const appended = find(
    leader,
    taken,
    (event) => event.startsWith("out ") && event.endsWith(".replicate"),
  );
  const ownBegin = find(leader, taken, (event) => event === "sync");
  const ownEnd = find(leader, ownBegin, (event) => event === "synced");
  const followers = [...notes.keys()].filter((name) => name !== leader && name.startsWith("c"));
  const ways = followers.map((follower) => {
    const heard = find(
      follower,
      appended,
      (event) => event.startsWith("in ") && event.endsWith(`.${follower}.replicate`),
    );
    const begin = find(follower, heard, (event) => event === "sync");
    const end = find(follower, begin, (event) => event === "synced");
    const answered = find(
      follower,
      end,
      (event) => event.startsWith("out ") && event.endsWith(`.${leader}.control`),
    );
    return [heard, begin, end, answered] as const;
  });
  const [faster] = ways.toSorted((a, b) => a[3] - b[3]);
  if (faster === undefined) return undefined;
  const acknowledged = find(
    leader,
    faster[3],
    (event) => event.startsWith("in ") && event.endsWith(`.${leader}.control`),
  );
  const committed = Math.max(acknowledged, ownEnd);
  const dispatched = find(
    leader,
    acknowledged,
    (event) => event.startsWith("out ") && event.endsWith(`.${to.worker}.inbox`),
  );
  const arrived = find(
    to.worker,
    dispatched,
    (event) => event.startsWith("in ") && event.endsWith(`.${to.worker}.inbox`),
  );
  const handed = find(to.worker, arrived, (event) => event === "post");
  const marks = [
    from.atMs,
    sent,
    taken,
    appended,
    ...faster,
    acknowledged,
    committed,
    dispatched,
    arrived,
    handed,
    to.atMs,
  ];
  const stagesMs = marks.slice(1).map((mark, i) => mark - (marks[i] ?? Number.NaN));
  return stagesMs.every(Number.isFinite) ? { stagesMs, ownFlushMs: ownEnd - ownBegin } : undefined;
}

function nextAt(
  notes: Notes | undefined,
  after: number,
  wanted: (event: string) => boolean,
): number {
  if (notes === undefined || !Number.isFinite(after)) return Number.NaN;
  let low = 0;
  let high = notes.times.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((notes.times[middle] ?? 0) < after) low = middle + 1;
    else high = middle;
  }
  for (let i = low; i < notes.times.length; i++)
    if (wanted(notes.events[i] ?? "")) return notes.times[i] ?? Number.NaN;
  return Number.NaN;
}
