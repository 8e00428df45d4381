/** `triad level`: shows the cluster's feature level, and raises it if an operator holds it back. */
import { type ClusterFlags, connectCluster } from "../../connection/connect.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, json, table } from "../../terminal/output.ts";

type LevelFlags = ClusterFlags & { readonly json?: boolean };

export async function runLevelShow(flags: LevelFlags): Promise<number> {
  const client = await connectCluster(flags);
  const { level = 0, coordinators } = await client.cluster();
  const supported = coordinators.map(({ id, role, supportsLevel }) => ({
    id,
    supportsLevel: role === "down" ? null : (supportsLevel ?? 0),
  }));
  if (flags.json === true) {
    json({ level, coordinators: supported });
    return EXIT.done;
  }
  data(`feature level ${level}\n`);
  data(
    table(
      ["COORDINATOR", "SUPPORTS LEVEL"],
      supported.map(({ id, supportsLevel }) => [id, supportsLevel ?? "down"]),
    ),
  );
  const next = supported.every(
    ({ supportsLevel }) => supportsLevel !== null && supportsLevel > level,
  );
  if (next)
    data(
      `\nEvery coordinator supports level ${level + 1}. \`triad level raise\` raises the cluster to it; older versions can't open the data afterwards.`,
    );
  return EXIT.done;
}

export async function runLevelRaise(flags: LevelFlags): Promise<number> {
  const client = await connectCluster(flags);
  const raised = await client.raiseLevel();
  if (flags.json === true) json(raised);
  else data(`the cluster is at feature level ${raised.level}`);
  return EXIT.done;
}
