/**
 * A hook that follows a task's events, and returns the text of its running step while the model
 * writes it. If a coordinator fails, another one continues the stream.
 */
import { END_STATUSES } from "@triad/protocol/words";
import { useEffect, useState } from "preact/hooks";
import { RequestError } from "../cluster.ts";
import { eventsOf, type StreamEvent } from "../event-source.ts";

/** A broken stream is resumed this many times before the page shows an error. */
const RESUMES_MAX = 10;
const RESUME_MS = 500;
/**
 * A coordinator sends something every 15 seconds, so a stream that is silent for this long is dead.
 */
const SILENCE_MS = 35_000;

export const isEnd = (status: string): boolean =>
  (END_STATUSES as readonly string[]).includes(status);

export interface LiveText {
  readonly step: number;
  readonly agent: string;
  readonly text: string;
  /** Changes with each committed event. */
  readonly version: string;
  readonly error?: unknown;
}

const NOTHING: LiveText = { step: 0, agent: "", text: "", version: "" };

function withEvent(
  live: LiveText,
  { event, id: version = live.version, data }: StreamEvent,
): LiveText {
  const { step = 0, agent = "", text = "" } = data as Partial<LiveText>;
  if (event === "routed") return { step, agent, text: "", version };
  if (event !== "delta") return { ...live, version };
  return { step, agent, text: step === live.step ? live.text + text : text, version };
}

async function follow(
  task: string,
  signal: AbortSignal,
  onEvent: (event: StreamEvent) => void,
): Promise<void> {
  let lastEventId: string | undefined;
  let resumes = 0;
  for (;;) {
    let failure: unknown = new RequestError(
      0,
      "TRIAD_CLUSTER_UNREACHABLE",
      "The stream ended before the task did.",
    );
    try {
      const headers = lastEventId === undefined ? {} : { "last-event-id": lastEventId };
      let isOver = false;
      for await (const event of eventsOf(`/v1/tasks/${encodeURIComponent(task)}/events`, {
        signal,
        headers,
        silenceMs: SILENCE_MS,
      })) {
        // Only an event with a new id counts as progress. A stream that always breaks at the same
        // place would repeat events without an id forever.
        if (event.id !== undefined && event.id !== lastEventId) resumes = 0;
        lastEventId = event.id ?? lastEventId;
        onEvent(event);
        // A task that was retried has more events after `failed`.
        isOver = isEnd(event.event);
      }
      if (isOver) return;
    } catch (error) {
      failure = error;
    }
    if (signal.aborted) return;
    const isPermanent =
      failure instanceof RequestError &&
      failure.status >= 400 &&
      failure.status < 500 &&
      failure.status !== 429;
    if (isPermanent || ++resumes > RESUMES_MAX) throw failure;
    await new Promise((resolve) => setTimeout(resolve, RESUME_MS));
  }
}

export function useLiveText(task: string, isFollowed: boolean): LiveText {
  const [live, setLive] = useState(NOTHING);
  useEffect(() => {
    if (!isFollowed) return undefined;
    const controller = new AbortController();
    follow(task, controller.signal, (event) => setLive((before) => withEvent(before, event))).catch(
      (error: unknown) => setLive((before) => ({ ...before, error })),
    );
    return () => controller.abort();
  }, [task, isFollowed]);
  return live;
}
