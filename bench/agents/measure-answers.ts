/** The processor time of a long answer among many streams. Triad's come through `streamChat`. */
import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { cpuUs } from "../shared/processes.ts";
import { cpuMsOf } from "./measure-calls.ts";
import { TriadSystem } from "./triad-system.ts";
import type { Figures, Stage } from "./trial.ts";

const TOKENS = 300;
const TOKEN_MS = 20;
const ANSWER = `${"abc ".repeat(TOKENS - 1)}end.`;
/** So that the tokens of different streams don't arrive together. */
const ARRIVAL_MS = 7;
const ANSWERS_OF_A_USER = 2;

export async function measureAnswers(stage: Stage): Promise<Figures> {
  const { system, model, size, warm = 0, tokenMs = TOKEN_MS, say } = stage;
  const triad = system instanceof TriadSystem ? system : undefined;
  let pieces = 0;
  const ask = async (): Promise<void> => {
    const message = { to: "support", conversation: randomUUID(), input: "Hello" };
    const texts = await (triad?.streamChat(message) ??
      system.send(message).then(({ streamed }) => [streamed]));
    if (texts.join("") !== ANSWER) throw new Error(`the answer is wrong: "${texts.join("")}"`);
    pieces += texts.length;
  };
  const runUsers = async (answersOfEach: number): Promise<void> => {
    const users = Array.from({ length: size }, async (_, user) => {
      await pause(user * ARRIVAL_MS);
      for (let n = 0; n < answersOfEach; n++) await ask();
    });
    await Promise.all(users);
  };
  model.script = () => ({ text: ANSWER, tokenMs });
  await system.start();
  say("warming up");
  await runUsers(warm);
  say(`${size} streams`);
  pieces = 0;
  const leader = await triad?.findLeaderPid();
  const leaderUsBefore = leader === undefined ? 0 : cpuUs(leader);
  let seconds = 0;
  const cpuMs = await cpuMsOf(system, async () => {
    const sinceMs = performance.now();
    await runUsers(ANSWERS_OF_A_USER);
    seconds = (performance.now() - sinceMs) / 1_000;
  });
  const answers = size * ANSWERS_OF_A_USER;
  const leaderMs = leader && (cpuUs(leader) - leaderUsBefore) / 1_000;
  return {
    "processor ms an answer": cpuMs / answers,
    ...(leaderMs !== undefined && { "the leader's ms an answer": leaderMs / answers }),
    ...(triad && { "pieces of an answer": pieces / answers }),
    "answers a second": answers / seconds,
    "peak MiB": system.usage().peakMib,
  };
}
