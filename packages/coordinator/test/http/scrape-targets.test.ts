import type { ClusterView } from "@triad/protocol";
import { expect, it } from "vitest";
import { scrapeTargets } from "../../src/api/metrics/scrape-targets.ts";

const NOW = Date.parse("2026-01-01T12:00:00Z");
const ago = (minutes: number): string => new Date(NOW - minutes * 60_000).toISOString();

it("lists the workers that should answer: not those that have left, were lost long ago, or have no address", () => {
  const workers = [
    { id: "up", state: "up" },
    { id: "draining", state: "draining", http: "http://[::1]:2" },
    { id: "lost", state: "down", lost: true, downSince: ago(1) },
    { id: "forgotten", state: "down", lost: true, downSince: ago(6) },
    { id: "left", state: "down", lost: false, downSince: ago(0) },
    { id: "silent", state: "up", http: "" },
    { id: "anywhere", state: "up", http: "http://0.0.0.0:7170" },
  ].map((worker) => ({ http: "http://127.0.0.1:1", ...worker }));
  const listed = scrapeTargets(
    { cluster: "one", workers } as unknown as ClusterView,
    "workers",
    NOW,
  );
  expect(listed.map(({ targets, labels }) => `${labels["__meta_triad_id"]} ${targets}`)).toEqual([
    "up 127.0.0.1:1",
    "draining [::1]:2",
    "lost 127.0.0.1:1",
  ]);
});
