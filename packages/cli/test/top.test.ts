/**
 * Tests `top`: first its calculations, layout and keys without a terminal, then the whole command
 * on a real pseudo-terminal.
 */
import { spawn } from "node:child_process";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { stripVTControlCharacters } from "node:util";
import type { ClusterView } from "@triad/client";
import { parseMetrics } from "@triad/client/metrics";
import fc from "fast-check";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { metricsText } from "../../client/test/metrics-text.ts";
import { plain, widthOf } from "../src/terminal/terminal-text.ts";
import { afterKey, type Key, keysOf } from "../src/top/keys.ts";
import type { Look } from "../src/top/look.ts";
import { type TopModel, topModel } from "../src/top/model.ts";
import { type ScreenState, START, screenLines, shareRows, textLines } from "../src/top/screen.ts";
import { sorted, topTables } from "../src/top/tables.ts";
import { cleanEnvironment, ENTRY } from "./run-triad.ts";

const VIEW: ClusterView = {
  cluster: "triad-x",
  leader: "c1",
  term: 3,
  coordinators: ["c1", "c2", "c3"].map((id) => ({
    id,
    pid: 1,
    role: id === "c1" ? "leader" : "follower",
    term: 3,
    commitIndex: 100,
    appliedIndex: id === "c3" ? 60 : 100,
    http: `http://${id}`,
    stateHash: "",
  })),
  workers: [
    { id: "w1", pid: 2, state: "up", threads: 2, agents: 3, inFlight: 7, http: "http://w1" },
    {
      id: "w10",
      pid: 3,
      state: "draining",
      threads: 2,
      agents: 3,
      inFlight: 0,
      http: "http://w10",
    },
  ],
  tasks: { running: 7, completed: 300, failed: 1 },
};

const look = (atMs: number, steps: number, view: ClusterView = VIEW): Look => ({
  atMs,
  view,
  coordinators: new Map(view.coordinators.map(({ id }) => [id, parseMetrics(metricsText(steps))])),
  workers: new Map([["w1", parseMetrics(metricsText(steps))]]),
  running: [
    {
      task: "t-1",
      conversation: "c-1",
      status: "running",
      input: "a room\u001b[2J for two\nplease 二人用の静かな部屋 🏨🏨",
      agent: "rooms",
      steps: 1,
      openedAt: "2026-01-01T00:00:00Z",
    },
    {
      task: "t-2",
      conversation: "c-1",
      status: "queued",
      input: "ein Zimmer für zwei",
      agent: "",
      steps: 0,
      openedAt: "2026-01-01T00:00:05Z",
    },
  ],
});
const NOW_MS: number = Date.parse("2026-01-01T00:00:10Z");
const model = (): TopModel => topModel(look(0, 100), look(2_000, 160))!;

describe("the values in triad top", () => {
  it("include rates between two readings", () => {
    const { stepsPerSecond, tasksPerSecond, commitP50Ms, agents, workers, coordinators, problems } =
      model();
    expect([stepsPerSecond, tasksPerSecond, problems]).toEqual([30, 30, []]);
    expect(commitP50Ms).toBeCloseTo(5.5, 6);
    expect(agents.find(({ agent }) => agent === "rooms")).toMatchObject({
      committed: 160,
      failed: 2,
      stepsPerSecond: 30,
      failedPerSecond: 0,
    });
    expect(workers.map(({ id, stepsPerSecond: rate, mailbox }) => [id, rate, mailbox])).toEqual([
      ["w1", 30, 4],
      ["w10", undefined, undefined],
    ]);
    expect(coordinators.map(({ id, lag }) => [id, lag])).toEqual([
      ["c1", 0],
      ["c2", 0],
      ["c3", 40],
    ]);
  });

  it("count only failed steps as failed, not lost or fenced ones", () => {
    const counted = (failed: number, lost: number): Look => {
      const outcomes = Object.entries({ committed: 5, failed, lost, fenced: lost });
      const text = outcomes
        .map(([outcome, n]) => `triad_steps_total{agent="rooms",outcome="${outcome}"} ${n}`)
        .join("\n");
      return { ...look(failed * 1_000, 5), coordinators: new Map([["c1", parseMetrics(text)]]) };
    };
    expect(topModel(counted(0, 1), counted(2, 9))?.agents).toMatchObject([
      { committed: 5, failed: 2, failedPerSecond: 1 },
    ]);
    expect(topModel(counted(0, 0), counted(1, 9))?.agents).toMatchObject([
      { failed: 1, failedPerSecond: 1 },
    ]);
  });

  it("have no rates after the first reading, and correct ones after a restart of a coordinator", () => {
    expect(topModel(undefined, look(0, 100))).toMatchObject({
      stepsPerSecond: undefined,
      commitP50Ms: undefined,
    });
    expect(topModel(look(0, 1_000), look(1_000, 50))?.stepsPerSecond).toBe(51);
  });

  it("include problems of the cluster", () => {
    const bad: ClusterView = {
      ...VIEW,
      leader: null,
      coordinators: VIEW.coordinators.map((c) => (c.id === "c2" ? { ...c, role: "down" } : c)),
      workers: [],
    };
    const now = look(1_000, 5, bad);
    expect(
      topModel(look(0, 5), { ...now, coordinators: new Map([["c1", parseMetrics("")]]) })?.problems,
    ).toEqual(["no leader", "down: c2", "can't be reached from here: c3", "no worker is up"]);
    expect(
      topModel(look(0, 5), {
        atMs: 1,
        coordinators: new Map(),
        workers: new Map(),
        running: undefined,
      }),
    ).toBeUndefined();
  });
});

const bracket = (style: string, text: string): string => `<${style}>${text}</${style}>`;
const unpainted = (line: string): string => line.replaceAll(/<\/?[a-z]+>/g, "");

describe("the screen of triad top", () => {
  it("fits into any terminal after any keys", () => {
    const key = fc.constantFrom<Key>(
      "next",
      "previous",
      "left",
      "right",
      "up",
      "down",
      "reverse",
      "help",
    );
    fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 160 }),
        fc.integer({ min: 1, max: 50 }),
        fc.array(key, { maxLength: 30 }),
        (columns, rows, keys) => {
          const tables = topTables(model(), NOW_MS);
          const shapes = tables.map((table) => ({
            columns: table.columns.length,
            rows: table.rows.length,
          }));
          const state = keys.reduce<ScreenState>(
            (before, one) => afterKey(before, one, shapes),
            START,
          );
          const lines = screenLines(
            { model: model(), nowMs: NOW_MS, state, paint: bracket },
            { columns, rows },
          );
          expect(lines.length).toBeLessThanOrEqual(rows);
          for (const line of lines) expect(widthOf(unpainted(line))).toBeLessThanOrEqual(columns);
        },
      ),
    );
  });

  it("shows a single table if there is no space for all, and says how many rows are hidden", () => {
    const small = screenLines(
      { model: model(), nowMs: NOW_MS, state: { ...START, focus: 1 }, paint: bracket },
      { columns: 80, rows: 7 },
    ).map(unpainted);
    expect(small.join("\n")).toMatch(/WORKER.*0–?\d* of 2|WORKER.*1–1 of 2/);
    expect(small.join("\n")).not.toContain("COORDINATOR ");
  });

  it("removes control characters from users' texts", () => {
    expect(plain("a\u001b[31mred\u202Eb\r\nc")).toBe("a [31mred b c");
    const text = textLines({
      model: model(),
      nowMs: NOW_MS,
      state: START,
      paint: (_, words) => words,
    });
    expect(text.join("")).toBe(stripVTControlCharacters(text.join("")));
    expect(text.find((line) => line.startsWith("t-1"))).toContain("a room [2J for two please");
    expect(text.find((line) => line.startsWith("t-1"))).toMatch(/running +10 +1 +rooms/);
  });

  it("distributes all rows between the tables, and gives none more than it needs", () => {
    fc.assert(
      fc.property(
        fc.array(fc.nat(40), { minLength: 1, maxLength: 5 }),
        fc.nat(60),
        (wanted, room) => {
          const shares = shareRows(wanted, room);
          const sum = shares.reduce((all, one) => all + one, 0);
          expect(shares.every((one, place) => one <= wanted[place]!)).toBe(true);
          expect(sum).toBe(
            Math.min(
              room,
              wanted.reduce((all, one) => all + one, 0),
            ),
          );
        },
      ),
    );
  });

  it("sorts numbers from the largest and names from A, with w2 before w10", () => {
    const tables = topTables(model(), NOW_MS);
    const of = (place: number, column: number, reversed = false): string[] =>
      sorted(tables[place]!, { column, reversed }).map((row) => row[0]!.text);
    expect([of(0, 4), of(0, 4, true)]).toEqual([
      ["c3", "c1", "c2"],
      ["c1", "c2", "c3"],
    ]);
    expect([of(1, 0), of(1, 3)]).toEqual([
      ["w1", "w10"],
      ["w1", "w10"],
    ]);
  });
});

describe("the keys of triad top", () => {
  it("are distinguished from other input of a terminal", () => {
    expect(keysOf("q\u001b[A\u001b[1;5Cj?\u001b[Z\tx\u001bOB")).toEqual([
      "quit",
      "up",
      "down",
      "help",
      "previous",
      "next",
      "down",
    ]);
    expect(keysOf("\u001b")).toEqual(["quit"]);
    expect(keysOf("\u001b[200~q")).toEqual(["quit"]);
  });
});

describe("triad top", () => {
  let server: Server;
  let url = "";
  let steps = 0;
  beforeAll(async () => {
    server = createServer((request, response) => {
      steps += 10;
      const body =
        request.url === "/metrics"
          ? metricsText(steps)
          : JSON.stringify({
              ...VIEW,
              coordinators: [{ ...VIEW.coordinators[0], http: url }],
              workers: [],
            });
      response.writeHead(request.url?.startsWith("/v1/tasks") ? 404 : 200).end(body);
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  });
  afterAll(() => server.close());

  it("uses the terminal's alternate screen and restores the terminal at its end", async () => {
    // script(1) creates a pseudo-terminal of 50 × 12, and text written to it acts as keyboard
    // input.
    const command = `stty cols 50 rows 12; "${process.execPath}" "${ENTRY}" top --url ${url}; echo "code $?"`;
    const child = spawn("script", ["-qec", command, "/dev/null"], {
      env: cleanEnvironment({ TERM: "xterm", NO_COLOR: "1" }),
      stdio: ["pipe", "pipe", "inherit"],
    });
    let out = "";
    let pressed = false;
    child.stdout.on("data", (chunk: Buffer) => {
      out += chunk.toString("utf8");
      // Wait until the screen shows rates.
      if (!pressed && /steps {4}[1-9]/.test(out)) {
        pressed = true;
        child.stdin.write("?q");
        child.stdin.write("q");
      }
    });
    await new Promise((resolve) => child.once("close", resolve));
    expect(out).toContain("\u001b[?1049h\u001b[?25l");
    expect(out).toMatch(/no worker is up/);
    expect(out).toContain("code 0");
    const left = "\u001b[?1049l";
    expect(out.slice(out.lastIndexOf(left) + left.length).trim()).toBe("code 0");
  });
});
