/** Ordinary jobs. The same code runs in a step, and as a plain function that says what is right. */

export interface JobPlan {
  readonly path: string;
  readonly parts: readonly { readonly kind: string; readonly size: number }[];
}

/** `mail` and `store` have their key in the address, where Triad does not see it. */
type Verb = "read" | "write" | "book" | "mail" | "store";

export interface JobPorts {
  /** Returns the path. One with "refused" in it always fails. */
  call(verb: Verb, path: string): Promise<string>;
  sleep(): Promise<void>;
  delegate(plan: JobPlan): Promise<string>;
}

interface Part extends Omit<JobPorts, "call"> {
  readonly path: string;
  readonly rows: readonly string[];
  call(verb: Verb, row: string): Promise<string>;
}

const spoilSecond = (rows: readonly string[]): readonly string[] => rows.with(1, "refused");

async function mapInOrder(
  rows: readonly string[],
  work: (row: string) => Promise<unknown>,
): Promise<unknown[]> {
  const results: unknown[] = [];
  for (const row of rows) results.push(await work(row));
  return results;
}

export const PARTS: Readonly<Record<string, (part: Part) => Promise<unknown>>> = {
  copy: ({ rows, call }) =>
    mapInOrder(rows, (row) => call("read", row).then(() => call("write", row))),
  database: ({ rows, call }) => mapInOrder(rows, (row) => call("store", row)),
  mixed: ({ rows, call }) =>
    Promise.all([call("store", "sum"), ...rows.map((row) => call("mail", row))]),
  skip: ({ rows, call }) =>
    mapInOrder(spoilSecond(rows), (row) => call("write", row).catch(() => "skipped")),
  async settle({ rows, call }) {
    const results = await Promise.allSettled(spoilSecond(rows).map((row) => call("write", row)));
    return results.map(({ status }) => status);
  },
  fallBack: ({ call }) => call("write", "card").catch(() => call("write", "other-card")),
  book: ({ rows, call, sleep }) => mapInOrder(rows, (row) => call("book", row).finally(sleep)),
  delegate: ({ path, delegate }): Promise<string> =>
    delegate({ path, parts: [{ kind: "book", size: 2 }] }),
  fail: ({ call }) => call("book", "room").then(() => call("write", "refused")),
};

export async function runJob(plan: JobPlan, ports: JobPorts): Promise<string> {
  const results: unknown[] = [];
  for (const [n, { kind, size }] of plan.parts.entries()) {
    const path = `${plan.path}/${n}`;
    const rows = Array.from({ length: size }, (_, row) => String(row));
    const call: Part["call"] = (verb, row) => ports.call(verb, `${path}/${verb}/${row}`);
    results.push(await PARTS[kind]!({ ...ports, path, rows, call }));
  }
  return JSON.stringify(results);
}

/** What the job gives and does if no service fails. */
export async function runPlainly(plan: JobPlan): Promise<{ end: string; acts: string[] }> {
  const acts: string[] = [];
  const ports: JobPorts = {
    async call(verb, path) {
      if (path.includes("refused")) throw new Error("refused");
      if (verb !== "read") acts.push(path);
      return path;
    },
    sleep: async () => undefined,
    delegate: (inner) => runJob(inner, ports),
  };
  const end = await runJob(plan, ports).catch(() => "failed");
  const bookings = end === "failed" ? acts.filter((path) => path.includes("/book/")) : [];
  return { end, acts: [...acts, ...bookings.map((path) => `${path}/undo`)].sort() };
}
