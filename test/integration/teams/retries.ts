/** Jobs whose service has passing faults (support/flaky-service.ts). */
import { defineAgent, defineTeam, NonRetryableError, type Turn } from "triad";
import { type JobPorts, runJob } from "../support/job-parts.ts";

const { SERVICE_URL } = process.env;

async function send(path: string, init?: RequestInit): Promise<string> {
  const response = await fetch(SERVICE_URL + path, init);
  const text = await response.text();
  if (!response.ok || text === "deadlock") throw new Error(`${response.status} ${text}`);
  return text;
}

const post = (path: string, key: string): Promise<string> =>
  send(path, { method: "POST", headers: { "Idempotency-Key": key } });

function createPorts(turn: Turn): JobPorts {
  return {
    call(verb, path) {
      const run = (key: string): Promise<string> => {
        if (verb === "read") return send(path);
        const hasHeader = verb === "write" || verb === "book";
        return hasHeader ? post(path, key) : send(`${path}?${key}`, { method: "POST" });
      };
      const undo = (_result: string, key: string): Promise<string> => post(`${path}/undo`, key);
      return turn.effect(verb, path, run, verb === "book" ? { undo } : {});
    },
    sleep: () => turn.sleep(20),
    delegate: async (plan) => (await turn.call("job", { input: JSON.stringify(plan) })).output,
  };
}

const job = defineAgent({
  name: "job",
  concurrency: 256,
  step: async (turn) =>
    turn.finish({ output: await runJob(JSON.parse(turn.input), createPorts(turn)) }),
});

/** Its input says how it ends, while another branch holds a lock. */
const holder = defineAgent({
  name: "holder",
  model: `openai-compatible:${SERVICE_URL}/down#simulated`,
  async step(turn) {
    const holding = turn.sleep("1h").finally(() => send(`/unlock/${turn.input}`));
    await turn.effect("begin", {}, () => null);
    if (turn.input === "throws") throw new NonRetryableError("a bad row");
    if (turn.input === "outage") await turn.generate({ prompt: "Hello." });
    if (turn.input === "waits") await holding;
    return turn.finish();
  },
});

const patient = defineAgent({
  name: "patient",
  async step(turn) {
    const retry = { attempts: 100, backoffMs: 30_000 };
    return turn.finish({ output: await turn.effect("read", {}, () => send("/down"), { retry }) });
  },
});

/** Its input is the error of its mails. */
const mailer = defineAgent({
  name: "mailer",
  async step(turn) {
    const mail = async (to: string): Promise<never> => {
      await send(`/mail/${turn.task}/${to}`);
      throw new Error(turn.input);
    };
    const mails = ["ada", "bo"].map((to) =>
      turn.effect("mail", { to }, () => mail(to), { onDoubt: "ask" }).catch(String),
    );
    return turn.finish({ output: await Promise.all(mails) });
  },
});

const booker = defineAgent({
  name: "booker",
  async step(turn) {
    const undo = (_room: string, key: string): Promise<string> => post(`/${turn.input}/undo`, key);
    await turn.effect("hotel", { city: "Rome" }, () => "room 12", { undo });
    throw new NonRetryableError("there is no flight");
  },
});

/** Its rate limit would let it retry only after a minute. */
const hasty = defineAgent({
  name: "hasty",
  async step(turn) {
    const options = { retryForMs: 1_000, limits: { perMinute: 1 } };
    const read = turn.effect("quote", {}, () => send("/down/quote"), options);
    return turn.finish({ output: await read.catch(String) });
  },
});

/** Its read is retried while its question is open. */
const seller = defineAgent({
  name: "seller",
  async step(turn) {
    const retry = { attempts: 100, backoffMs: 500 };
    const price = turn.effect("price", {}, () => send("/down/price"), { retry });
    return turn.finish({ output: await Promise.race([price, turn.ask("Sell?")]) });
  },
});

export default defineTeam({
  name: "retries",
  agents: [job, holder, patient, mailer, booker, hasty, seller],
});
