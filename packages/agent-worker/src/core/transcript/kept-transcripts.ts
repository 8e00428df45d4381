/**
 * Keeps the latest events and the facts that each actor of a thread has received, so that a
 * dispatch only has to bring what is new.
 *
 * - K1: A dispatch that continues the kept part gives the same events and facts as a complete one.
 * - K2: Events that do not link to the kept part by the hash chain are never shown. Then the result
 *   is undefined, and the worker asks for everything.
 * - Memory is bounded, and the least recently used actors are dropped first. Events and facts are
 *   frozen, because later steps share them.
 */
import {
  type Dispatch,
  type DispatchBody,
  type DispatchHead,
  eventBytes,
  type FactsDelta,
  type Json,
  limits,
  type TranscriptEvent,
} from "@triad/protocol";
import { deepFreeze } from "../deep-freeze.ts";
import { PinnedCache } from "./pinned-cache.ts";

interface Transcript {
  /** The latest events, frozen, and the size counted for each. */
  readonly events: readonly TranscriptEvent[];
  readonly sizes: readonly number[];
  /** Oldest first. */
  readonly facts: readonly KeptFact[];
  /** Number and id of the last event. */
  readonly total: number;
  readonly root: string;
}

type KeptFact = readonly [name: string, value: Json, bytes: number];

const keptFact = (name: string, value: Json): KeptFact => [
  name,
  value,
  name.length + JSON.stringify(value).length,
];

/** Size of an entry besides its events and facts: key, map slots, objects. */
const ENTRY_BYTES = 512;

export class KeptTranscripts {
  private readonly actors: PinnedCache<Transcript>;

  constructor(bytesMax: number = 2 * limits.DISPATCH_KEPT_BYTES_MAX) {
    this.actors = new PinnedCache(bytesMax);
  }

  get bytes(): number {
    return this.actors.bytes;
  }

  get pinnedBytes(): number {
    return this.actors.pinnedBytes;
  }

  /** Keeps the actor's transcript until the returned function is called. */
  pin(head: DispatchHead): () => void {
    return this.actors.pin(getActorKey(head));
  }

  /** Completes the dispatch. Undefined if it continues something that is not kept. */
  complete(head: DispatchHead, body: DispatchBody): Dispatch | undefined {
    const actor = getActorKey(head);
    // A dispatch is the leader's order to run a step. `since` is the last event that the leader
    // assumes to be cached here, or 0 if the dispatch is complete.
    const { since, ...rest } = body;
    const transcript =
      since === 0 ? createTranscript(body) : appendEvents(this.actors.get(actor), body);
    if (transcript === undefined) {
      this.actors.delete(actor);
      return undefined;
    }
    this.actors.set(actor, transcript, countBytes(transcript));
    const facts: Record<string, Json> = {};
    for (const fact of transcript.facts) facts[fact[0]] = fact[1];
    if (body.userFacts !== undefined) Object.assign(facts, deepFreeze(body.userFacts));
    return { ...head, ...rest, events: [...transcript.events], facts: Object.freeze(facts) };
  }
}

const getActorKey = ({ agent, conversation }: DispatchHead): string => `${agent}\n${conversation}`;

function createTranscript({ events, facts, eventsTotal, root }: DispatchBody): Transcript {
  for (const event of events) freezeEvent(event);
  const sizedFacts = Object.entries(facts).map(([name, value]) =>
    keptFact(name, deepFreeze(value)),
  );
  return { events, sizes: events.map(eventBytes), facts: sizedFacts, total: eventsTotal, root };
}

/**
 * Appends a dispatch's events to the kept transcript (rules K1 and K2). The kept part may be newer
 * than the leader assumes, so events that are already here are skipped.
 */
function appendEvents(cached: Transcript | undefined, body: DispatchBody): Transcript | undefined {
  if (cached === undefined || cached.total < body.since) return undefined;
  const events = [...cached.events];
  const sizes = [...cached.sizes];
  let { total, root, facts } = cached;
  for (const event of body.events) {
    if (event.seq <= cached.total) continue;
    if (event.seq !== total + 1 || event.prev !== root) return undefined;
    total = event.seq;
    root = event.id;
    freezeEvent(event);
    events.push(event);
    sizes.push(eventBytes(event));
    facts = applyFactsDelta(facts, event.facts);
  }
  if (total !== body.eventsTotal || root !== body.root) return undefined;
  const first = findFirstIndexToKeep(sizes);
  return { events: events.slice(first), sizes: sizes.slice(first), facts, total, root };
}

function applyFactsDelta(before: readonly KeptFact[], delta: FactsDelta): readonly KeptFact[] {
  const facts = before.filter((fact) => !Object.hasOwn(delta, fact[0]));
  for (const name of Object.keys(delta).sort()) {
    const value = delta[name] ?? null;
    if (value !== null) facts.push(keptFact(name, value));
  }
  return facts;
}

/**
 * Index of the first event that a complete dispatch would hold. It is limited in number and size,
 * but always holds the last event.
 */
function findFirstIndexToKeep(sizes: readonly number[]): number {
  let first = sizes.length;
  let bytes = 0;
  while (first > 0 && sizes.length - first < limits.DISPATCH_EVENTS_MAX) {
    bytes += sizes[first - 1] ?? 0;
    if (bytes > limits.DISPATCH_TRANSCRIPT_BYTES_MAX && first < sizes.length) break;
    first--;
  }
  return first;
}

function freezeEvent(event: TranscriptEvent): void {
  deepFreeze(event.facts as Json);
  if (event.files !== undefined) deepFreeze(event.files as unknown as Json);
  if (event.body !== undefined) Object.freeze(Object.freeze(event.body).chunks);
  Object.freeze(event);
}

function countBytes({ sizes, facts }: Transcript): number {
  let bytes = ENTRY_BYTES;
  for (const fact of facts) bytes += fact[2];
  for (const size of sizes) bytes += size;
  return bytes;
}
