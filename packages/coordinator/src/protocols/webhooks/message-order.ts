/**
 * Holds a message back until the earlier ones of its group are done. Groups don't wait for each
 * other.
 */
export class MessageOrder {
  /** The messages of each group that are not done, oldest first. */
  private readonly lines = new Map<string, Set<number>>();
  private readonly groups = new Map<number, string>();

  /** Returns whether it may be sent now. A message without a group always may. */
  admit(n: number, group: string | undefined): boolean {
    if (group === undefined) return true;
    const line = this.lines.get(group) ?? new Set();
    this.lines.set(group, line.add(n));
    this.groups.set(n, group);
    return line.size === 1;
  }

  /** The first message of its group is done. Returns the one that may follow it. */
  finish(n: number): number | undefined {
    const group = this.groups.get(n);
    if (group === undefined) return undefined;
    const line = this.lines.get(group) ?? new Set();
    this.groups.delete(n);
    line.delete(n);
    if (line.size === 0) this.lines.delete(group);
    const [next] = line;
    return next;
  }
}
