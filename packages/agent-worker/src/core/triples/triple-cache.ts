/**
 * Caches the triples (P, C, M) of a thread's actors by version. An actor whose conversation has not
 * changed finds its own again. The size is estimated and bounded, because idle conversations may
 * number a million. The least recently used triples are dropped first.
 * Workers need no such cache. It is exported for programs that use it.
 */
import { BoundedMap, type Requirements } from "@triad/protocol";
import type { Template } from "../template/template.ts";

export interface AgentTriple {
  /** P: the parsed template, shared by all actors of the agent. */
  readonly prompt: Template;
  readonly promptVersion: number;
  /**
   * C: the agent's negotiated context in this conversation, as float32 little-endian. Empty at
   * first. Decoded only when a step reads it.
   */
  readonly context: Uint8Array;
  /** M: the capabilities that the agent declares. */
  readonly capabilities: Requirements;
}

interface Held {
  readonly version: string;
  readonly triple: AgentTriple;
}

/** Size of an entry besides its vector: key, version, map slots. */
const ENTRY_BYTES = 256;

export class TripleCache {
  private readonly held: BoundedMap<Held>;

  constructor(bytesMax: number) {
    this.held = new BoundedMap(bytesMax);
  }

  get bytes(): number {
    return this.held.bytes;
  }

  get size(): number {
    return this.held.size;
  }

  /** Returns the actor's triple of this version. Calls `load` if it is not cached. */
  get(actor: string, version: string, load: () => AgentTriple): AgentTriple {
    const found = this.held.get(actor);
    const triple = found?.version === version ? found.triple : load();
    this.held.set(actor, { version, triple }, ENTRY_BYTES + triple.context.byteLength);
    return triple;
  }
}
