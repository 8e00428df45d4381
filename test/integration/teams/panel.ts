/**
 * Three judges with the same skill, and a chair that chooses one of their answers or combines them.
 * The order says what each judge answers, how long it takes, or that it fails.
 */
import { appendFileSync, existsSync } from "node:fs";
import {
  defineAgent,
  defineTeam,
  type StepAgentOptions,
  type StepResult,
  type TeamDefinition,
} from "@triad/agent-worker";

export interface JudgeOrder {
  readonly answer?: string;
  /** How often the answer is repeated, without spaces. */
  readonly times?: number;
  readonly waitMs?: number;
  /** The judge answers only when this file exists. */
  readonly waitFor?: string;
  readonly does?: "throw" | "handoff";
  readonly facts?: Readonly<Record<string, string>>;
}
export interface PanelOrder {
  readonly ledger?: string;
  /** By the judge's name. */
  readonly judges: Readonly<Record<string, JudgeOrder>>;
  /** What the chair says, once the file exists. If absent, it joins all answers in one line. */
  readonly chair?: { readonly says: unknown; readonly waitFor?: string };
}

const judge = (name: string): StepAgentOptions =>
  defineAgent({
    name,
    prompt: { template: "Judge. {{input:text:required}}", version: 1 },
    capabilities: { judging: 0.8 },
    retry: { attempts: 1 },
    async step(turn): Promise<StepResult> {
      const { ledger, judges } = JSON.parse(turn.input) as PanelOrder;
      const {
        answer = "yes",
        times = 1,
        waitMs = 0,
        waitFor,
        does,
        facts = {},
      } = judges[name] ?? {};
      const note = (event: "start" | "aborted"): void => {
        if (ledger === undefined) return;
        const line = {
          agent: name,
          event,
          key: turn.idempotencyKey,
          attempt: turn.attempt,
          pid: process.pid,
        };
        appendFileSync(ledger, `${JSON.stringify(line)}\n`);
      };
      note("start");
      if (does === "throw") throw new Error(`${name} cannot judge`);
      if (does === "handoff") return turn.handoff({ to: name, output: "not mine" });
      await new Promise<void>((resolve, reject) => {
        const timer = setInterval(() => {
          if (waitFor !== undefined && !existsSync(waitFor)) return;
          clearInterval(timer);
          resolve();
        }, waitMs);
        turn.signal.addEventListener(
          "abort",
          () => {
            clearInterval(timer);
            note("aborted");
            reject(turn.signal.reason);
          },
          { once: true },
        );
      });
      return turn.finish({ output: answer.repeat(times), facts });
    },
  });

const chair = defineAgent({
  name: "eve",
  prompt: { template: "Choose. {{transcript:text}}", version: 1 },
  capabilities: { chairing: 0.8 },
  retry: { attempts: 2, backoffMs: 1 },
  async step(turn): Promise<StepResult> {
    const { ledger, chair } = JSON.parse(turn.input) as PanelOrder;
    if (ledger !== undefined)
      appendFileSync(
        ledger,
        `${JSON.stringify({ agent: "eve", event: "start", pid: process.pid })}\n`,
      );
    while (chair?.waitFor !== undefined && !existsSync(chair.waitFor))
      await new Promise((resolve) => setTimeout(resolve, 20));
    const answers = await turn.answers();
    return turn.finish({
      output: chair?.says ?? answers.map(({ agent, output }) => `${agent}: ${output}`).join(", "),
    });
  },
});

const team: TeamDefinition = defineTeam({
  name: "panel",
  agents: [judge("ada"), judge("ben"), judge("cyd"), chair],
});
export default team;
