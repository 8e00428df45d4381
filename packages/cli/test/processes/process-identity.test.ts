import { identityOf } from "@triad/coordinator/process-identity";
import { afterEach, describe, expect, it, vi } from "vitest";
import { signal } from "../../src/processes/cluster-processes.ts";

afterEach(() => vi.restoreAllMocks());

describe("signalling a process", () => {
  const kill = (code: string): void => {
    vi.spyOn(process, "kill").mockImplementation(() => {
      throw Object.assign(new Error(code), { code });
    });
  };
  const self = identityOf(process.pid);
  if (self === undefined) throw new Error("this process does not run");

  it("returns false if the process has ended", () => {
    kill("ESRCH");
    expect(signal(self, "SIGTERM")).toBe(false);
    expect(signal({ ...self, start: "another" }, "SIGTERM")).toBe(false);
  });

  it("throws if the process belongs to another user", () => {
    kill("EPERM");
    expect(() => signal(self, "SIGTERM")).toThrow("belongs to another user");
  });
});
