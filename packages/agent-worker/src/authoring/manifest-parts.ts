/**
 * Splits a manifest into parts that fit a command. Each part is a manifest with some of the agents
 * and their prototypes, in order. Pure.
 */
import { type Canonical, encodeCanonical, limits, type TeamManifest } from "@triad/protocol";

/**
 * @param bytesMax size of a part, without what all parts repeat. A larger agent gets a part of its
 *   own.
 */
export function partsOf(
  manifest: TeamManifest,
  bytesMax: number = limits.MANIFEST_PART_BYTES,
): readonly TeamManifest[] {
  const parts: TeamManifest[] = [];
  let agents: TeamManifest["agents"][number][] = [];
  let bytes = 0;
  const cut = (): void => {
    const prototypes = agents.flatMap(({ name }) => {
      const own = manifest.prototypes[name];
      return own === undefined ? [] : [[name, own] as const];
    });
    parts.push({ ...manifest, agents, prototypes: Object.fromEntries(prototypes) });
    agents = [];
    bytes = 0;
  };
  for (const agent of manifest.agents) {
    const own = encodeCanonical([
      agent,
      manifest.prototypes[agent.name] ?? [],
    ] as unknown as Canonical).length;
    if (bytes > 0 && bytes + own > bytesMax) cut();
    agents.push(agent);
    bytes += own;
  }
  if (agents.length > 0) cut();
  return parts;
}
