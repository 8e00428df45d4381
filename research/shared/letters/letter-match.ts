/**
 * The router of feature level 1, which experiments compare with. It routes by hashed letters, among
 * the agents with examples.
 */
import { embedText, floatsFromBytes, quantiseRouting, ROUTING_DIM } from "@triad/protocol";
import type {
  MatchResult,
  RoutedText,
  TextAffinity,
  TextMatch,
} from "../../../packages/coordinator/src/rules/routing/text-match.ts";
import { keys } from "../../../packages/coordinator/src/rules/state/records/keys.ts";
import type { StateReader } from "../../../packages/coordinator/src/rules/state/store/state-reader.ts";
import { bestAffinity, lastTurnAffinity } from "./prototypes.ts";
import { TextIndex } from "./text-index.ts";

const NEAREST = 128;

/** The frozen rules of level 1 store these fields, which today's records lack. */
type LevelOneTeam = { readonly agents?: readonly string[]; readonly idf?: Uint8Array };
type LevelOneAgent = { readonly manifest?: object; readonly prototypes?: readonly Uint8Array[] };

export class LetterMatch implements TextMatch {
  readonly prefix: string = keys.agents;
  private readonly index = new TextIndex();
  private readonly idf: Float32Array;

  constructor(tx: StateReader) {
    const { agents = [], idf = new Uint8Array(0) }: LevelOneTeam = tx.team() ?? {};
    this.idf = floatsFromBytes(idf);
    for (const agent of agents) this.refresh(tx, agent);
  }

  get takers(): number {
    return this.index.size;
  }

  refresh(tx: StateReader, agent: string): void {
    const { prototypes = [] }: LevelOneAgent = { ...tx.agent(agent) };
    this.index.set(agent, prototypes);
  }

  embed(input: string): Uint8Array | undefined {
    return this.idf.length === 0
      ? undefined
      : quantiseRouting(embedText(input, ROUTING_DIM, this.idf));
  }

  match(
    { embedding, lastTurn, incumbent }: RoutedText,
    excluded: readonly string[],
  ): MatchResult | undefined {
    const { index } = this;
    if (embedding === null || index.size <= excluded.filter((name) => index.has(name)).length)
      return undefined;
    const names = [...(index.size <= NEAREST ? index.names() : index.nearest(embedding, NEAREST))];
    if (incumbent !== null && index.has(incumbent)) names.push(incumbent);
    const fitOf = (prototypes: readonly Uint8Array[]): TextAffinity => ({
      affinity: bestAffinity(embedding, prototypes),
      lastTurnAffinity: lastTurnAffinity(lastTurn ?? undefined, prototypes),
    });
    return { fits: new Map(names.map((name) => [name, fitOf(index.prototypesOf(name))])) };
  }
}
