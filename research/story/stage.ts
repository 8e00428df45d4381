/**
 * The processes that run the story's team: a cluster, or `triad dev` if there is no nats-server.
 * The story kills one of them.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import type { TriadClient } from "@triad/client";
import { CLI, DemoCluster, freeBase, hasNats, teamFile } from "../shared/demo-cluster.ts";
import { sayKept } from "../shared/demo-command.ts";

export interface Stage extends AsyncDisposable {
  readonly urls: readonly string[];
  /** Kills the process of a worker with SIGKILL, and says so. */
  kill(worker: string, client: TriadClient, say: (text: string) => void): Promise<void>;
}

type Environment = Readonly<Record<string, string>>;

/** @param keep leaves a cluster running at the end */
export function openStage(folder: string, env: Environment, keep: boolean): Promise<Stage> {
  return hasNats() ? cluster(folder, env, keep) : oneProcess(folder, env);
}

async function cluster(folder: string, env: Environment, keep: boolean): Promise<Stage> {
  const running = await DemoCluster.up("shop", folder, env);
  return {
    urls: running.info.http,
    async kill(worker, client, say) {
      const pid = (await client.cluster()).workers.find(({ id }) => id === worker)?.pid;
      if (pid === undefined || pid <= 0)
        throw new Error(`the cluster does not know the process of worker ${worker}`);
      process.kill(pid, "SIGKILL");
      say(`kills worker ${worker} in the middle of the answer: kill -9 ${pid}`);
    },
    [Symbol.asyncDispose]: async () => (keep ? sayKept(running) : running.down()),
  };
}

async function oneProcess(folder: string, env: Environment): Promise<Stage> {
  process.stderr.write(
    "no nats-server is installed, so the story runs in one process, with `triad dev`\n",
  );
  const port = await freeBase();
  const args = [
    CLI,
    "dev",
    teamFile("shop"),
    "--host",
    "127.0.0.1",
    "--http",
    String(port),
    "--data-dir",
    join(folder, "data"),
  ];
  let child: ChildProcess;
  const start = (): Promise<void> =>
    new Promise((resolve, reject) => {
      child = spawn(process.execPath, args, {
        cwd: folder,
        env: { ...process.env, ...env },
        stdio: ["ignore", "pipe", "pipe"],
      });
      let printed = "";
      for (const stream of [child.stdout, child.stderr])
        stream?.on("data", (piece) => {
          printed += String(piece);
          if (printed.includes("serves the dashboard")) resolve();
        });
      child
        .once("error", reject)
        .once("close", () => reject(new Error(`triad dev ended: ${printed.trim()}`)));
    });
  const end = async (signal: NodeJS.Signals): Promise<void> => {
    if (child.kill(signal)) await once(child, "exit");
  };
  // Also after Ctrl-C, which ends this process at once.
  process.once("exit", () => child.kill("SIGKILL"));
  await start();
  return {
    urls: [`http://127.0.0.1:${port}`],
    async kill(_worker, _client, say) {
      await end("SIGKILL");
      say(
        `kills the process in the middle of the answer, and starts it again: kill -9 ${child.pid}`,
      );
      await start();
    },
    [Symbol.asyncDispose]: () => end("SIGTERM"),
  };
}
