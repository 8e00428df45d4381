import { expect, test, vi } from "vitest";
import { createOutageLog } from "../../src/process/pool/outage-log.ts";

test("an outage is logged once a minute for each service", () => {
  const warn = vi.fn();
  let nowMs = 0;
  const logOutage = createOutageLog({ warn }, () => nowMs);
  logOutage("a", { services: ["large"], reason: "404" });
  logOutage("b", { services: ["large"], reason: "404" });
  logOutage("c", { services: ["small"], reason: "503" });
  nowMs = 60_000;
  logOutage("d", { services: ["large"], reason: "404" });
  expect(warn.mock.calls.map(([{ task }]) => task)).toEqual(["a", "c", "d"]);
  expect(warn).toHaveBeenLastCalledWith({ task: "d" }, "a service is unavailable: 404");
});
