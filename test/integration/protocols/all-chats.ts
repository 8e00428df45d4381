/** The export and the removal of all chats of a space. The other tests' chats are in another one. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { type ExportLine, TriadClient } from "@triad/client";
import { eventually, runCli } from "@triad/testkit";
import { beforeAll, describe, expect, it } from "vitest";
import { type House, TOKEN } from "./house.ts";

const MANUAL = readFileSync(
  join(import.meta.dirname, "../../../docs/connect/old-chats.md"),
  "utf8",
);
const readSample = (language: string, n: number = 1): string =>
  MANUAL.split(`\`\`\`${language}\n`)[n]?.split("```")[0] ?? "";

const selectLines = <Type extends ExportLine["type"]>(lines: readonly ExportLine[], type: Type) =>
  lines.filter((line): line is Extract<ExportLine, { type: Type }> => line.type === type);

export function testAllChats(house: House): void {
  let token: string;
  let client: TriadClient;
  const readExport = (since?: string) => Array.fromAsync(client.chats.export({ since }));
  const runChats = (...args: readonly string[]) =>
    runCli(["chats", ...args, "--url", house.url], {
      timeoutMs: 60_000,
      cwd: house.folder,
      env: { ...(process.env as Record<string, string>), TRIAD_API_TOKEN: token },
    });

  describe("all chats of a space", () => {
    beforeAll(async () => {
      ({ secret: token } = await house.owner.addKey({
        name: "analyst",
        space: "year",
        can: ["operate"],
      }));
      client = await TriadClient.connect({ url: house.url, token });
      for (const [user, agent, text] of [
        ["ada", "triage", "find Ada"],
        ["bo", "priced", "red"],
        ["cy", "wordy", "go"],
        ["di", "seats", "seat"],
      ] as const) {
        const messages = [
          { id: "1", role: "user" as const, parts: [{ type: "text" as const, text }] },
        ];
        await Array.fromAsync(
          await client.streamChat({ id: "first", user, agent, messages, messageId: "2" }),
        );
        await eventually(
          "the title is written",
          async () => !(await client.chats.get("first", { user })).titlePending,
        );
      }
    });

    it("are exported flat and whole, and the audit log says so", async () => {
      const lines = await readExport();
      expect(selectLines(lines, "chat").map(({ user }) => user)).toEqual(["ada", "bo", "cy", "di"]);
      const texts = selectLines(lines, "message").map(({ text }) => text);
      expect(texts.slice(0, 3)).toEqual(["find Ada", "Looking.", "Ada flies with LH400."]);
      expect(texts.some((text) => text.endsWith("finale"))).toBe(true);
      expect(selectLines(lines, "call").find(({ kind }) => kind === "tool")).toMatchObject({
        agent: "triage",
        name: "findTrip",
        status: "done",
        input: '{"name":"Ada"}',
        output: '{"flight":"LH400"}',
      });
      expect(lines.flatMap(Object.values).filter((value) => value instanceof Object)).toEqual([]);
      expect((await client.auditLog())[0]).toMatchObject({ did: "NoteExport", on: "chats@year" });
    });

    it("are found by their id", async () => {
      const { tasks } = await client.tasks({ q: "first", subagents: false });
      expect(tasks.map(({ user }) => user).sort()).toEqual(["ada", "bo", "cy", "di"]);
    });

    it("are filtered by cost and duration", async () => {
      const find = async (query: string): Promise<unknown> =>
        (await house.fetchWith(token)(`${house.url}/v1/tasks?user=bo&${query}`)).json();
      expect(await find("costUsdMin=0.5&durationMsMin=0")).toMatchObject({
        tasks: [{ user: "bo" }],
      });
      for (const query of ["costUsdMin=100", "durationMsMin=3600000"]) {
        expect(await find(query)).toEqual({ tasks: [] });
      }
      expect(await find("costUsdMin=-1")).toMatchObject({ error: { code: "TRIAD_BAD_REQUEST" } });
    });

    it("are searched to the end of a large text", async () => {
      expect((await client.tasks({ q: "finale" })).tasks).toMatchObject([{ user: "cy" }]);
    });

    it("reach SQLite as the manual says, and a late rating follows", async () => {
      const load = (input: string) =>
        execFileSync(process.execPath, ["--input-type=module", "-e", readSample("js")], {
          cwd: house.folder,
          input,
          stdio: "pipe",
        });
      load((await runChats("export")).stdout);
      using db = new DatabaseSync(join(house.folder, "chats.db"));
      const cursor = String(
        db.prepare("SELECT line ->> 'cursor' AS c FROM lines WHERE type = 'cursor'").get()?.["c"],
      );
      expect(await readExport(cursor)).toEqual([{ type: "cursor", cursor, isLast: true }]);

      const [rated] = (await client.tasks({ user: "bo" })).tasks;
      await client.feedback(rated?.task ?? "", { quality: 0.25 });
      const later = await readExport(cursor);
      expect([selectLines(later, "chat"), selectLines(later, "rating")]).toMatchObject([
        [{ user: "bo" }],
        [{ agent: "priced", value: 0.25 }],
      ]);
      load(later.map((line) => `${JSON.stringify(line)}\n`).join(""));
      const costs = db
        .prepare(readSample("sql"))
        .all()
        .filter(({ usdPerChat }) => usdPerChat !== null);
      expect(costs).toMatchObject([{ agent: "priced", chats: 2, usdPerChat: 2 }]);

      await client.feedback(rated?.task ?? "", { quality: 0.75 });
      load((await runChats("export", "--since", cursor)).stdout);
      expect(db.prepare(readSample("sql", 2)).all()).toMatchObject([
        { agent: "priced", ratings: 1, mean: 0.75 },
      ]);
    });

    it("need their rights, and a real cursor", async () => {
      const ask = async (key: string, path: string, method = "GET") =>
        (await house.fetchWith(key)(`${house.url}/v1/chats/${path}`, { method })).status;
      expect(await ask(house.keys.form, "export")).toBe(403);
      expect(await ask(house.keys.full, "old?usedBefore=2000-01-01", "DELETE")).toBe(403);
      expect(await ask(TOKEN, "old", "DELETE")).toBe(400);
      for (const since of ["yesterday", `${"9".repeat(16)}.${"a".repeat(64)}`])
        expect(await ask(TOKEN, `export?since=${since}`)).toBe(400);
    });

    it("are removed only after a confirmation, and one that waits stays", async () => {
      const countAll = async () =>
        (await house.owner.chats.countOld({ usedBefore: new Date() })).chats;
      await eventually(
        "all are a second old",
        async () =>
          (await client.chats.countOld({ usedBefore: new Date(Date.now() - 1_000) })).open === 1,
      );
      const before = await countAll();
      expect(await runChats("remove", "--older-than", "1s")).toMatchObject({
        code: 2,
        stderr: expect.stringMatching(/found 3 chats.*for 1 second;.*1 chat will stay/),
      });
      for (const [age, words] of [
        ["600min", "600 minutes"],
        ["6mo", "6 months"],
        ["1y", "1 year"],
      ] as const) {
        const { stdout } = await runChats("remove", "--older-than", age, "--yes");
        expect(stdout).toContain(`not used for ${words}; in all, 4 chats will stay`);
      }
      expect(await runChats("remove", "--older-than", "1s", "--yes")).toMatchObject({
        stdout: "removed 3 chats\n",
        stderr: expect.stringContaining("not used for 1 second; 1 chat stays"),
      });
      expect(await countAll()).toBe(before - 3);
      await expect.poll(async () => (await client.tasks()).tasks).toMatchObject([{ user: "di" }]);
      expect((await client.auditLog())[0]).toMatchObject({ did: "RemoveChats" });
    });
  });
}
