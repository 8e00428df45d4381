/** The way of macOS, where `ps` identifies a process. Here /proc is hidden from Triad. */
import fs, { mkdtempSync, rmSync } from "node:fs";
import { registerHooks, syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, assert, expect, it, onTestFinished, vi } from "vitest";
import type * as Lock from "../../../coordinator/src/log/disk/data-dir-lock.ts";
import type * as Identity from "../../../coordinator/src/log/disk/process-identity.ts";

const QUERY = "?without-proc";

/** Loads a module and its neighbours anew, because they look for /proc only once. */
async function loadWithoutProc<Module>(path: string): Promise<Module> {
  const { existsSync } = fs;
  fs.existsSync = (file) => file !== "/proc/self/stat" && existsSync(file);
  syncBuiltinESMExports();
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      const isNeighbour = specifier.startsWith("./") && context.parentURL?.includes(QUERY);
      return next(isNeighbour ? specifier + QUERY : specifier, context);
    },
  });
  try {
    return await import(path + QUERY);
  } finally {
    hooks.deregister();
    fs.existsSync = existsSync;
    syncBuiltinESMExports();
  }
}

const { lockDataDir } = await loadWithoutProc<typeof Lock>(
  "../../../coordinator/src/log/disk/data-dir-lock.ts",
);
const { identityOf, isAlive } = await loadWithoutProc<typeof Identity>(
  "../../../coordinator/src/log/disk/process-identity.ts",
);

afterEach(() => void vi.unstubAllEnvs());

it.each(["AAA-5:45", "BBB+12", "CCC-14"])(
  "a process of the zone %s is known in another",
  (zone) => {
    vi.stubEnv("TZ", zone);
    const self = identityOf(process.pid);
    assert(self?.utcStart !== undefined && self.utcStart !== self.start);
    vi.stubEnv("TZ", "DDD+3");
    expect(isAlive(self)).toBe(true);
    expect(isAlive({ ...self, utcStart: self.start })).toBe(false);

    // 0.8.0 has recorded only the local time.
    const { pid, start } = self;
    expect(isAlive({ pid, start })).toBe(true);
    expect(isAlive({ pid, start: start.replace(/^\w+ (\w+) +(\d+)/, "Do $2. $1") })).toBe(true);
    const otherSecond = start.replace(/\d(?= \d{4})/, (digit) => `${9 - Number(digit)}`);
    expect(isAlive({ pid, start: otherSecond })).toBe(false);
  },
);

it("a folder stays locked in another zone", () => {
  const folder = mkdtempSync(join(tmpdir(), "triad-zone-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  vi.stubEnv("TZ", "AAA-9");
  lockDataDir(folder);
  expect(fs.readdirSync(folder)).toEqual([expect.stringMatching(/^lock-\d+-[a-z]/)]); // a weekday
  vi.stubEnv("TZ", "BBB+8");
  expect(() => lockDataDir(folder)).toThrow(/Another coordinator/);
});
