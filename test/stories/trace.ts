/** What has happened in one story, and which rules were broken. */

export type Invariant =
  | "consent"
  | "once"
  | "work"
  | "undo"
  | "truth"
  | "progress"
  | "page"
  | "privacy"
  | "accounts"
  | "money"
  | "sends"
  | "timers";
export type Rule = `${Invariant}/${string}`;

/** The number of a line of the trace. Rules compare moments, and never read a clock. */
export type Moment = number;

export class Trace {
  readonly lines: string[] = [];
  /** The first violation of each rule. */
  readonly violations = new Map<Rule, string>();
  private readonly taskNames = new Map<string, string>();

  get now(): Moment {
    return this.lines.length;
  }

  note(line: string): Moment {
    return this.lines.push(line);
  }

  fail(rule: Rule, detail: string): void {
    if (this.violations.has(rule)) return;
    this.violations.set(rule, detail);
    this.note(`WRONG ${rule}: ${detail}`);
  }

  /** A trace for a part of the story that runs beside the others. `append` adds it to this one. */
  branch(): Trace {
    return new Trace();
  }

  append(title: string, { lines, violations }: Trace): void {
    this.lines.push(title, ...lines);
    for (const [rule, detail] of violations)
      if (!this.violations.has(rule)) this.violations.set(rule, detail);
  }

  /** A short name for a task: T1, T2 and so on. */
  name(task: string): string {
    const name = this.taskNames.get(task) ?? `T${this.taskNames.size + 1}`;
    this.taskNames.set(task, name);
    return name;
  }
}

/** A violation after which the story can't go on. */
export class Stuck extends Error {
  readonly rule: Rule;

  constructor(rule: Rule, detail: string) {
    super(detail);
    this.rule = rule;
  }
}
