/**
 * `triad agents`: lists every agent with its status, its prompt's version and its statistics, one
 * line per skill.
 */
import { type ClusterFlags, connectCluster } from "../connection/connect.ts";
import { EXIT } from "../terminal/exit-code.ts";
import { data, json, table } from "../terminal/output.ts";

export async function runAgents(
  flags: ClusterFlags & { readonly json?: boolean },
): Promise<number> {
  const agents = await (await connectCluster(flags)).agents();
  if (flags.json === true) {
    json({ agents });
    return EXIT.done;
  }
  const rows = agents.flatMap((agent) => {
    const skills = Object.entries(agent.triple.capabilities);
    const head = [
      agent.id,
      agent.status,
      agent.workers.join(","),
      agent.actors,
      `v${agent.triple.prompt.version}`,
    ];
    if (skills.length === 0) return [[...head, "", "", "", "", ""]];
    return skills.map(([skill, s], line) => [
      ...(line === 0 ? head : ["", "", "", "", ""]),
      skill,
      s.quality.toFixed(3),
      s.done.toFixed(3),
      String(s.samples),
      s.latencyMs.toFixed(1),
    ]);
  });
  const head = [
    "AGENT",
    "STATUS",
    "WORKERS",
    "RUNNING",
    "PROMPT",
    "SKILL",
    "QUALITY",
    "DONE",
    "SAMPLES",
    "LATENCY MS",
  ];
  data(
    table(head, rows, { texts: ["WORKERS"], optional: ["RUNNING", "PROMPT", "DONE", "STATUS"] }),
  );
  return EXIT.done;
}
