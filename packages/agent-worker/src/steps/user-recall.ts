/**
 * Searches the other conversations of a task's user, for `turn.recall`. The log gets only the
 * positions of the hits, and not their texts. So a replay finds the same hits, and a deleted
 * conversation leaves no copy in the log.
 */
import { type Dispatch, type Exchange, limits, TriadError } from "@triad/protocol";
import type { Recalled } from "../authoring/file-types.ts";
import type { TranscriptReader } from "../ports.ts";
import { recallScores } from "./recall-rank.ts";

/**
 * The position of a hit: the exchange's number and task, whether the hit is its answer, and the
 * score.
 */
export type HitPosition = readonly [n: number, task: string, isAnswer: boolean, score: number];

export type CosinesOf = (
  newestFirst: readonly { readonly by: string; readonly text: string }[],
) => Promise<readonly number[]>;

/**
 * Throws unless the task has a user and the team has memory.
 * @param feature begins the error's message
 * @throws TriadError TRIAD_USER_MISSING or TRIAD_STEP_INVALID
 */
export function assertHasMemory({ user, userFacts }: Dispatch, feature: string): void {
  if (user === undefined)
    throw new TriadError("TRIAD_USER_MISSING", `${feature} needs a task with a \`user\``);
  if (userFacts === undefined)
    throw new TriadError("TRIAD_STEP_INVALID", `${feature} needs a team with \`memory: true\``);
}

/** Throws unless the tool `remember` may change the user's memory. The model reads the error. */
export function needsToRemember(dispatch: Dispatch): void {
  assertHasMemory(dispatch, "the tool `remember`");
  if (dispatch.hasOthersAnswer === true)
    throw new Error(
      "Nothing was changed, because another person has answered in this task. The user can tell you again in a new message.",
    );
}

interface Page {
  readonly exchanges: readonly Exchange[];
  readonly begunAt?: number;
}

/**
 * Reads up to `most` exchanges (a message and its answer) with numbers below `before`, newest
 * first.
 */
async function fetchPage(
  reader: TranscriptReader,
  { task }: Dispatch,
  before: number,
  most: number,
): Promise<Page> {
  const reply = await reader.ask({ kind: "readMemory", task, before, most });
  if (reply.kind !== "memory")
    throw new TriadError("TRIAD_FRAME_INVALID", "a coordinator did not send the user's memory");
  return reply;
}

export interface Search {
  readonly query: string;
  readonly k: number;
  readonly cosinesOf: CosinesOf;
}

/** Best first. */
export async function findHits(
  reader: TranscriptReader,
  dispatch: Dispatch,
  { query, k, cosinesOf }: Search,
): Promise<readonly HitPosition[]> {
  const searchable: Exchange[] = [];
  for (let before: number | undefined = Number.MAX_SAFE_INTEGER; before !== undefined; ) {
    const { exchanges, begunAt = 0 }: Page = await fetchPage(
      reader,
      dispatch,
      before,
      limits.EXCHANGES_MAX,
    );
    // Skip the exchanges that this conversation's own transcript already has.
    searchable.push(
      ...exchanges.filter(
        ({ conversation, at }) => conversation !== dispatch.conversation || at < begunAt,
      ),
    );
    before = exchanges.at(-1)?.n;
  }
  // The messages of a conversation stand together, so that they are neighbours.
  const conversations = Map.groupBy(searchable, ({ conversation }) => conversation);
  const messages = [...conversations.values()]
    .flat()
    .flatMap(({ n, task, conversation, input, agent, output }) => [
      { n, task, conversation, isAnswer: true, by: agent, text: output },
      { n, task, conversation, isAnswer: false, by: "user", text: input },
    ]);
  const scores = recallScores(query, messages, await cosinesOf(messages));
  const hits = messages.flatMap(({ n, task, isAnswer, text }, i): HitPosition[] =>
    text === "" ? [] : [[n, task, isAnswer, scores[i] ?? 0]],
  );
  return hits
    .filter(([, , , score]) => score > 0)
    .sort((a, b) => b[3] - a[3])
    .slice(0, k);
}

/** What has been removed since the search is left out. */
export async function readHits(
  reader: TranscriptReader,
  dispatch: Dispatch,
  hits: readonly HitPosition[],
): Promise<readonly Recalled[]> {
  const lookups = hits.map(async ([n, task, isAnswer, score]): Promise<Recalled[]> => {
    const [exchange] = (await fetchPage(reader, dispatch, n + 1, 1)).exchanges;
    if (exchange?.task !== task) return [];
    const { at, agent, input, output, conversation } = exchange;
    const message = isAnswer
      ? ({ type: "step", by: agent, text: output } as const)
      : ({ type: "opened", by: "user", text: input } as const);
    return [
      {
        event: { seq: 0, prev: "", id: "", at, task, step: 0, facts: {}, ...message },
        score,
        conversation,
      },
    ];
  });
  return (await Promise.all(lookups)).flat();
}
