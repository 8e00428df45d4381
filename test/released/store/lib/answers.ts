/**
 * Collects a coordinator's answers to every GET about the stored work, in a form that can be kept
 * and compared. `stored` has the answers before anything continues, and is compared exactly.
 * `settled` has those after all work has ended, without fields that depend on when and where it
 * continued.
 */
import { createHash } from "node:crypto";
import { type Any, ask, send, severalAtOnce } from "./cluster.ts";
import type { Request } from "./contents.ts";

export type Answers = Readonly<Record<string, unknown>>;

/** Longer texts are stored as their hash and length. */
const TEXT_LENGTH_MAX = 300;
/** Fields that are left out, because they differ each time the data is opened. */
export const LEFT_OUT = {
  /** For agents: who is working at the moment. Nobody is if the data was opened without workers. */
  stored: ["workers", "actors", "status"],
  /**
   * For work that continued after the data was opened: times, workers, numbers of attempts, and
   * everything calculated from them.
   */
  settled: [
    "at",
    "askedAt",
    "firstAgent",
    "startedAt",
    "finishedAt",
    "endedAt",
    "id",
    "prev",
    "root",
    "worker",
    "routing",
    "agreement",
    "weight",
    "fences",
    "starts",
  ],
} as const;
/**
 * Maps whose keys are chosen by users and teams. An additional key counts as a difference here, and
 * no key is left out.
 */
const MAPS: ReadonlySet<string> = new Set([
  "facts",
  "provenance",
  "before",
  "capabilities",
  "requires",
]);

type Entry = readonly [path: string, answer: unknown];

/** Asks one coordinator for everything about this work. */
export async function answersOf(url: string, requests: readonly Request[]): Promise<Answers> {
  const conversations = [...new Set(requests.map(({ conversation }) => conversation))];
  const ofTasks = await severalAtOnce(requests, ({ task }) => answersOfTask(url, task));
  const ofConversations = await severalAtOnce(conversations, (id) =>
    Promise.all([
      get(url, `/v1/conversations/${id}?verify=true`),
      get(url, `/v1/conversations/${id}/timeline`),
    ]),
  );
  const { json } = await ask(url, "GET", "/v1/agents");
  const agents = Object.fromEntries(
    json.agents.map((agent: Any) => [agent.id, without(agent, LEFT_OUT.stored)]),
  );
  const lists: readonly Entry[] = [
    ["/v1/agents", agents],
    ["/v1/tasks", await listOf(url, requests)],
  ];
  return Object.fromEntries([...ofTasks.flat(), ...ofConversations.flat(), ...lists]);
}

async function get(url: string, path: string): Promise<Entry> {
  const { status, json } = await ask(url, "GET", path);
  return [path, status === 200 ? short(json) : { status, json }];
}

async function answersOfTask(url: string, task: string): Promise<readonly Entry[]> {
  const path = `/v1/tasks/${task}`;
  const view = await get(url, path);
  const { steps = [], endedAt } = view[1] as Any;
  const ofSteps = await Promise.all(steps.map(({ n }: Any) => get(url, `${path}/steps/${n}`)));
  // The event stream of an open task does not end.
  return endedAt === undefined
    ? [view, ...ofSteps]
    : [view, ...ofSteps, [`${path}/events`, short(await eventsOf(url, task))]];
}

/**
 * The list's rows by task. Their order is left out, because it depends on the other tasks in the
 * list.
 */
async function listOf(url: string, requests: readonly Request[]): Promise<Answers> {
  const wanted = new Set(requests.map(({ task }) => task));
  const rows: Record<string, unknown> = {};
  let after = "";
  do {
    const { json } = await ask(url, "GET", `/v1/tasks?limit=100${after}`);
    for (const row of json.tasks) if (wanted.has(row.task)) rows[row.task] = short(row);
    after = json.next === undefined ? "" : `&after=${json.next}`;
  } while (after !== "");
  return rows;
}

async function eventsOf(url: string, task: string): Promise<readonly unknown[]> {
  const response = await send(url, "GET", `/v1/tasks/${task}/events`);
  const text = await response.text();
  if (!response.ok)
    throw new Error(`the events of ${task} were answered with ${response.status}: ${text}`);
  return text.split("\n\n").flatMap((block) => {
    const field = (name: string): string | undefined =>
      new RegExp(`^${name}: (.*)$`, "m").exec(block)?.[1];
    const event = field("event");
    return event === undefined
      ? []
      : [{ n: field("id"), event, data: JSON.parse(field("data") ?? "null") }];
  });
}

function short(value: Any): unknown {
  if (typeof value === "string" && value.length > TEXT_LENGTH_MAX) {
    return `${value.length} characters, sha256 ${createHash("sha256").update(value).digest("hex")}`;
  }
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(short);
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, short(item)]));
}

export const without = (value: Any, names: readonly string[]): unknown =>
  Object.fromEntries(Object.entries(value).filter(([name]) => !names.includes(name)));

function settled(value: Any): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(settled);
  // The router decides the order of an ensemble's members, so they are sorted by name here.
  const byName = (a: Any, b: Any): number => (a.agent < b.agent ? -1 : 1);
  const ordered = Array.isArray(value.members)
    ? { ...value, members: value.members.toSorted(byName) }
    : value;
  const kept = Object.entries<Any>(without(ordered, LEFT_OUT.settled) as object);
  return Object.fromEntries(
    kept.map(([name, item]) => [name, MAPS.has(name) ? item : settled(item)]),
  );
}

/**
 * What an agent has learned, without latencies and means, which depend on the order of the steps.
 */
function settledAgents(agents: Any): unknown {
  const entries = Object.entries<Any>(agents).map(([name, { triple }]) => {
    const skills = Object.entries<Any>(triple.capabilities).map(
      ([skill, { quality, done, samples }]) => [skill, { quality, done, samples }],
    );
    return [name, { steps: triple.context.steps, skills: Object.fromEntries(skills) }];
  });
  return Object.fromEntries(entries);
}

/** Leaves out `routed` events: their number depends on which workers still counted as alive. */
const settledEvents = (events: Any): unknown =>
  settled(
    events
      .filter(({ event }: Any) => event !== "routed")
      .map(({ event, data }: Any) => ({ event, data })),
  );

/** An answer after all work has ended, without what differs each time the data is opened. */
export function settledAnswer(path: string, answer: unknown): unknown {
  if (path === "/v1/agents") return settledAgents(answer);
  return path.endsWith("/events") ? settledEvents(answer) : settled(answer);
}

/**
 * The differences between two answers; empty if there are none. A field that a later release added
 * is not a difference (answers.ts of the protocol: "fields may be added, none is taken away").
 */
export function differences(was: Any, is: Any, place = "", isMap = false): readonly string[] {
  if (
    typeof was !== "object" ||
    was === null ||
    typeof is !== "object" ||
    is === null ||
    Array.isArray(was) !== Array.isArray(is)
  ) {
    return Object.is(was, is) ? [] : [`${place || "it"} was ${shown(was)}, is ${shown(is)}`];
  }
  if (Array.isArray(was)) {
    const length =
      was.length === is.length ? [] : [`${place} had ${was.length} items, has ${is.length}`];
    return [
      ...length,
      ...was.flatMap((item, i) =>
        i < is.length ? differences(item, is[i], `${place}[${i}]`) : [],
      ),
    ];
  }
  const more = isMap ? Object.keys(is).filter((name) => !Object.hasOwn(was, name)) : [];
  return [
    ...more.map((name) => `${place} has ${JSON.stringify(name)}, which it had not`),
    ...Object.keys(was).flatMap((name) => {
      const at = place === "" ? name : `${place}.${name}`;
      return Object.hasOwn(is, name)
        ? differences(was[name], is[name], at, MAPS.has(name))
        : [`${at} is gone`];
    }),
  ];
}

const shown = (value: unknown): string => (JSON.stringify(value) ?? "absent").slice(0, 120);
