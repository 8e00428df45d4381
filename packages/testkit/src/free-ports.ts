/** Finds ports for servers of tests. */
import { createServer } from "node:net";

/**
 * The stored data of releases names ports that must stay free: below this range for webhooks, and
 * above it for nats-server. From 32768 on, the kernel uses ports for outgoing connections.
 */
const LOWEST = 19_000;
const HIGHEST = 27_000;
const TRIES_MAX = 500;
/**
 * Test files that run in parallel use separate parts of the range, so that none takes a port that
 * another one has just released.
 */
const LANES = 4;
const WIDTH = Math.floor((HIGHEST - LOWEST) / LANES);

/**
 * A port that was given out looks free until its server has started, and again while that restarts.
 * So none is given out twice.
 */
const given = new Set<number>();

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
  });
}

/** Returns the first of `count` consecutive free ports. */
export async function freePorts(count = 1): Promise<number> {
  const lowest = LOWEST + (Number(process.env["VITEST_POOL_ID"] ?? 0) % LANES) * WIDTH;
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const base = lowest + Math.floor(Math.random() * (WIDTH - count));
    const ports = Array.from({ length: count }, (_, i) => base + i);
    if (ports.some((port) => given.has(port))) continue;
    for (const port of ports) given.add(port);
    if ((await Promise.all(ports.map(isFree))).every(Boolean)) return base;
  }
  throw new Error(`no ${count} free ports in a row`);
}
