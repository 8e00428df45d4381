/**
 * Counts running steps by agent, by worker, and by both. Each routing decision needs these numbers,
 * so they are updated with each change instead of being counted anew.
 */

export function addTo(counts: Map<string, number>, key: string, by: number): void {
  const count = (counts.get(key) ?? 0) + by;
  if (count > 0) counts.set(key, count);
  else counts.delete(key);
}

export class StepCounts {
  private readonly agents = new Map<string, number>();
  private readonly workers = new Map<
    string,
    { steps: number; readonly agents: Map<string, number> }
  >();
  private steps = 0;

  add(agent: string, worker: string, by: 1 | -1): void {
    let there = this.workers.get(worker);
    if (there === undefined) {
      there = { steps: 0, agents: new Map() };
      this.workers.set(worker, there);
    }
    addTo(this.agents, agent, by);
    addTo(there.agents, agent, by);
    there.steps += by;
    this.steps += by;
    if (there.steps <= 0) this.workers.delete(worker);
  }

  clear(): void {
    this.agents.clear();
    this.workers.clear();
    this.steps = 0;
  }

  get total(): number {
    return this.steps;
  }

  ofAgent(agent: string): number {
    return this.agents.get(agent) ?? 0;
  }

  ofWorker(worker: string): number {
    return this.workers.get(worker)?.steps ?? 0;
  }

  ofBoth(agent: string, worker: string): number {
    return this.workers.get(worker)?.agents.get(agent) ?? 0;
  }
}
