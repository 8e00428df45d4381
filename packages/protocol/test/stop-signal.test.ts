import { expect, it } from "vitest";
import { withoutEchoes } from "../src/runtime/stop-signal.ts";

it("a repeated SIGTERM within a second is one request to stop, and Ctrl-C counts each time", () => {
  const heard: string[] = [];
  let nowMs = 0;
  const hear = withoutEchoes(
    (signal) => heard.push(`${signal} ${nowMs}`),
    () => nowMs,
  );
  for (const [atMs, signal] of [
    [0, "SIGTERM"],
    [200, "SIGTERM"],
    [300, "SIGINT"],
    [400, "SIGINT"],
    [1_500, "SIGTERM"],
  ] as const) {
    nowMs = atMs;
    hear(signal);
  }
  expect(heard).toEqual(["SIGTERM 0", "SIGINT 300", "SIGINT 400", "SIGTERM 1500"]);
});
