/**
 * The benchmark's steps in Restate: one handler whose steps set one fact each. The server writes
 * each step to its journal on disk before the next one begins. This is Restate's fastest way; a
 * call to another service for each step would cost more. Plain JavaScript that runs in the cache
 * folder with its packages.
 *
 *     node restate.mjs '{"folder":…,"facts":16,"hops":100,"longHops":210,"longChains":5,"widths":[1,16],"windowMs":4000}'
 *
 * Prints one line of JSON, like langgraph.mjs. The server listens only on loopback and sends no
 * usage data.
 */
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { createRequire } from "node:module";
import { createServer } from "node:net";
import { join } from "node:path";
import * as restate from "@restatedev/restate-sdk";

const order = JSON.parse(process.argv[2]);
const READY_MS_MAX = 60_000;

/** When each step of a chain began. Kept outside the handler's state. */
const starts = new Map();

const chain = restate.object({
  name: "chain",
  handlers: {
    run: async (context, hops) => {
      const began = starts.get(context.key);
      for (let step = 1; step <= hops; step++) {
        const value = await context.run(`step-${step}`, () => {
          began?.push(performance.now());
          return step;
        });
        context.set(`fact-${value % order.facts}`, value);
      }
      return hops;
    },
  },
});

const freePort = () =>
  new Promise((resolve, reject) => {
    const server = createServer().once("error", reject);
    server.listen(0, "127.0.0.1", () => {
      const { port } = server.address();
      server.close(() => resolve(port));
    });
  });

const [ingress, admin, fabric, service] = [
  await freePort(),
  await freePort(),
  await freePort(),
  await freePort(),
];
const serverPackage = createRequire(import.meta.url).resolve(
  `@restatedev/restate-server-${process.platform}-${process.arch}/package.json`,
);
const server = spawn(
  join(serverPackage, "..", "bin", "restate-server"),
  ["--base-dir", join(order.folder, "restate")],
  {
    env: {
      PATH: process.env.PATH,
      RESTATE_DISABLE_TELEMETRY: "true",
      RESTATE_LISTEN_MODE: "tcp",
      RESTATE_BIND_ADDRESS: `127.0.0.1:${fabric}`,
      RESTATE_INGRESS__BIND_ADDRESS: `127.0.0.1:${ingress}`,
      RESTATE_ADMIN__BIND_ADDRESS: `127.0.0.1:${admin}`,
      RUST_LOG: "error",
    },
    stdio: ["ignore", "ignore", "inherit"],
  },
);
process.once("exit", () => server.kill("SIGKILL"));

async function untilReady() {
  const until = performance.now() + READY_MS_MAX;
  for (;;) {
    try {
      const answer = await fetch(`http://127.0.0.1:${admin}/deployments`, {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify({ uri: `http://127.0.0.1:${service}` }),
      });
      if (answer.ok) return;
      throw new Error(`restate-server: ${answer.status} ${await answer.text()}`);
    } catch (error) {
      if (server.exitCode !== null || performance.now() > until) throw error;
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }
}

async function run(hops) {
  const key = randomUUID();
  const began = [];
  starts.set(key, began);
  const answer = await fetch(`http://127.0.0.1:${ingress}/chain/${key}/run`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify(hops),
  });
  if (!answer.ok) throw new Error(`chain: ${answer.status} ${await answer.text()}`);
  await answer.text();
  starts.delete(key);
  return began;
}

async function throughput(width) {
  const from = performance.now();
  const until = from + order.windowMs;
  let steps = 0;
  const one = async () => {
    while (performance.now() < until) {
      const { length } = await run(order.hops);
      steps += length;
    }
  };
  await Promise.all(Array.from({ length: width }, one));
  return (steps / (performance.now() - from)) * 1000;
}

await restate.serve({ services: [chain], port: service, logger: () => undefined });
await untilReady();
await run(order.longHops); // warm-up
const chains = [];
for (let i = 0; i < order.longChains; i++) chains.push(await run(order.longHops));
const stepsPerSecond = {};
for (const width of order.widths) stepsPerSecond[width] = await throughput(width);
console.log(
  JSON.stringify({
    hopsMs: chains.map((began) => began.slice(1).map((at, i) => at - began[i])),
    stepsPerSecond,
  }),
);
process.exit(0);
