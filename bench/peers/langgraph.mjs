/**
 * The benchmark's graph in LangGraph.js: two nodes that hand over to each other and set one fact
 * each, with a checkpointer that writes after every step. Plain JavaScript that runs in the cache
 * folder with its packages, because nothing in the workspace may depend on them.
 *
 *     node langgraph.mjs '{"saver":"memory"|"sqlite-normal"|"sqlite-full","folder":…,"facts":16,"hops":100,"widths":[1,16],"windowMs":4000}'
 *
 * Prints one line of JSON: steps/s by width, the hop times of single chains, and hop 200 compared
 * with hop 2.
 */
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { Annotation, MemorySaver, START, StateGraph } from "@langchain/langgraph";
import { SqliteSaver } from "@langchain/langgraph-checkpoint-sqlite";
import { NodeSqlite } from "./node-sqlite.mjs";

const order = JSON.parse(process.argv[2]);

const State = Annotation.Root({
  step: Annotation({ reducer: (_, next) => next, default: () => 0 }),
  facts: Annotation({ reducer: (before, delta) => ({ ...before, ...delta }), default: () => ({}) }),
});

/**
 * When each step of a chain began. Kept outside the graph's state, so that it does not slow down
 * the checkpoints.
 */
const starts = new Map();

function graphOf(saver, hops) {
  const pass = (state, config) => {
    starts.get(config.configurable.thread_id)?.push(performance.now());
    const step = state.step + 1;
    return { step, facts: { [`fact-${step % order.facts}`]: step } };
  };
  const to = (other) => (state) => (state.step < hops ? other : "__end__");
  return new StateGraph(State)
    .addNode("ping", pass)
    .addNode("pong", pass)
    .addEdge(START, "ping")
    .addConditionalEdges("ping", to("pong"), ["pong", "__end__"])
    .addConditionalEdges("pong", to("ping"), ["ping", "__end__"])
    .compile({ checkpointer: saver });
}

const saverOf = (name) => {
  if (name === "memory") return new MemorySaver();
  const synchronous = name === "sqlite-full" ? "FULL" : "NORMAL";
  return new SqliteSaver(
    new NodeSqlite(join(order.folder, `${name}-${randomUUID()}.db`), synchronous),
  );
};

// With synchronous FULL, a step is on disk before the next one begins, as in Triad. Otherwise
// LangGraph's default.
const durability = order.saver === "sqlite-full" ? "sync" : "async";

async function chain(graph, hops) {
  const thread = randomUUID();
  const began = [];
  starts.set(thread, began);
  await graph.invoke(
    {},
    { configurable: { thread_id: thread }, recursionLimit: hops + 10, durability },
  );
  starts.delete(thread);
  return began;
}

/** Steps per second with this many conversations at once, measured over one time window. */
async function throughput(width) {
  const graph = graphOf(saverOf(order.saver), order.hops);
  const until = performance.now() + order.windowMs;
  const from = performance.now();
  let steps = 0;
  const one = async () => {
    while (performance.now() < until) {
      const { length } = await chain(graph, order.hops);
      steps += length;
    }
  };
  await Promise.all(Array.from({ length: width }, one));
  return (steps / (performance.now() - from)) * 1000;
}

const long = graphOf(saverOf(order.saver), order.longHops);
await chain(long, order.longHops); // warm-up
const chains = [];
for (let i = 0; i < order.longChains; i++) chains.push(await chain(long, order.longHops));
const stepsPerSecond = {};
for (const width of order.widths) stepsPerSecond[width] = await throughput(width);
console.log(
  JSON.stringify({
    hopsMs: chains.map((began) => began.slice(1).map((at, i) => at - began[i])),
    stepsPerSecond,
  }),
);
