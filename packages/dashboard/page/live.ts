/**
 * Follows the cluster through one event stream, and publishes the updates in stores (store.ts). If
 * the stream breaks, it is opened again at another coordinator. Views read the stores and never
 * poll.
 */
import type {
  LiveEventView,
  OverviewView,
  Sample,
  SpaceEventView,
  SpaceOverview,
  TaskRow,
} from "@triad/protocol/words";
import { coordinators, RequestError, tokenWanted } from "./cluster.ts";
import { eventsOf } from "./event-source.ts";
import { loadCurrentUser } from "./reader.ts";
import { joined, SAMPLES_KEPT } from "./samples.ts";
import { Store } from "./store.ts";

/**
 * The coordinator sends something every second, so a stream that is silent for this long is dead.
 */
const SILENCE_MS = 5_000;
const RETRY_MS = 500;
const RETRY_MS_MAX = 4_000;

/** The state of the connection to the cluster. */
export type Link =
  | { readonly state: "connecting" }
  | { readonly state: "live"; readonly coordinator: string }
  /** `dataAt`: the time of the data on the screen; undefined if there is none yet. */
  | {
      readonly state: "lost";
      readonly dataAt: number | undefined;
      /** The error, if coordinators answer but reject the stream. */
      readonly error: RequestError | undefined;
    };

export const link: Store<Link> = new Store<Link>({ state: "connecting" });
export const overview: Store<OverviewView | undefined> = new Store<OverviewView | undefined>(
  undefined,
);
/** Replaces the overview for users who see only one tenant (`space`). */
export const ownSpace: Store<SpaceOverview | undefined> = new Store<SpaceOverview | undefined>(
  undefined,
);
export const samples: Store<readonly Sample[]> = new Store<readonly Sample[]>([]);
/** The browser's clock, updated every second. */
export const now: Store<number> = new Store(Date.now());

/** An overview comes every second. After this time without one, nobody answers. */
const STALE_AFTER_MS = 3_000;

/**
 * Whether the overview is the cluster's current state. `late`: the connection broke a moment ago.
 * `old`: no coordinator answers.
 */
export type Freshness = "current" | "late" | "old";
export const freshness: Store<Freshness> = new Store<Freshness>("late");
/** When the last overview arrived, by the browser's clock. */
let lastOverviewAt = Date.now();

function markDisconnected(error: RequestError | undefined): void {
  link.set({ state: "lost", dataAt: overview.value?.sample.at ?? ownSpace.value?.at, error });
  if (freshness.value === "current") freshness.set("late");
}

function tick(): void {
  now.set(Date.now());
  if (now.value - lastOverviewAt >= STALE_AFTER_MS) freshness.set("old");
}

type TaskListener = (rows: readonly TaskRow[], more: boolean) => void;
const taskListeners = new Set<TaskListener>();

/**
 * Registers a listener for changed tasks. `more` is true if other tasks changed that are not in the
 * list.
 */
export function onTasks(listener: TaskListener): () => void {
  taskListeners.add(listener);
  return () => void taskListeners.delete(listener);
}

type LiveEvent = LiveEventView | SpaceEventView;

function applyEvent(event: LiveEvent): void {
  if (event.event === "hello") {
    coordinators.learn(event.data.http);
    samples.set(joined(samples.value, event.data.samples));
    link.set({ state: "live", coordinator: event.data.coordinator });
    // Changes may have been missed while there was no stream, so lists must be read again.
    for (const listener of taskListeners) listener([], true);
  } else if (event.event === "overview") {
    overview.set(event.data);
    lastOverviewAt = Date.now();
    freshness.set("current");
    // The first overview repeats the last sample of the `hello` event.
    if (samples.value.at(-1)?.at !== event.data.sample.at)
      samples.set([...samples.value, event.data.sample].slice(-SAMPLES_KEPT));
    coordinators.learn(event.data.cluster.coordinators.map(({ http }) => http));
  } else if (event.event === "space") {
    ownSpace.set(event.data);
    lastOverviewAt = Date.now();
    freshness.set("current");
  } else {
    for (const listener of taskListeners) listener(event.data.tasks, event.data.more);
  }
}

/**
 * Handles an event. An exception in a view is reported, but stops neither the other views nor the
 * connection.
 */
function dispatchEvent(event: LiveEvent): void {
  try {
    applyEvent(event);
  } catch (error) {
    reportError(error);
  }
}

/** Follows the cluster while the page is open, or until the user must sign in, which reloads it. */
export async function followCluster(): Promise<void> {
  setInterval(tick, 1_000);
  let backoffMs = RETRY_MS;
  for (;;) {
    // The coordinator that was asked, until one answers. A request itself moves on from
    // coordinators that don't answer.
    let streamSource = coordinators.current;
    let error: RequestError | undefined;
    void loadCurrentUser();
    try {
      const { signal } = new AbortController();
      for await (const event of eventsOf("/v1/events?brief=true", {
        signal,
        silenceMs: SILENCE_MS,
      })) {
        if ((event as LiveEvent).event === "hello") streamSource = coordinators.current;
        dispatchEvent(event as LiveEvent);
        backoffMs = RETRY_MS;
      }
    } catch (reason) {
      // Any other error means that the connection broke or was silent for too long.
      if (reason instanceof RequestError) error = reason;
    }
    markDisconnected(error);
    if (tokenWanted.value !== undefined) return;
    coordinators.moveOn(streamSource);
    await new Promise((resolve) => setTimeout(resolve, backoffMs));
    backoffMs = Math.min(RETRY_MS_MAX, backoffMs * 2);
  }
}
