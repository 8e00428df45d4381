/** A team that tells all it knows, so that a test sees whatever has reached a task. */
import { defineAgent, defineTeam, type StepResult, type Turn } from "@triad/agent-worker";

async function step(turn: Turn): Promise<StepResult> {
  const [word, ...rest] = turn.input.split(" ");
  const said = rest.join(" ");
  if (word === "Call")
    return turn.finish({ output: (await turn.call("inner", { input: said })).output });
  if (word === "Ask")
    return turn.finish({ output: `Heard ${await turn.ask(`Really ${said}?`, { inChat: true })}` });
  if (word === "Approve")
    return turn.finish({ output: `Heard ${await turn.ask(`May I ${said}?`)}` });
  if (word === "Keep") {
    await turn.file(`A file with ${said}`, "made.txt");
    return turn.finish({
      output: `Kept ${said}`,
      facts: { "user:kept": said, inner: "only for the team" },
    });
  }
  const files = await Promise.all(
    turn.files.map(async (file) => new Response(await turn.read(file)).text()),
  );
  const recalled = turn.user === undefined ? [] : await turn.recall("Keep Kept", { of: "user" });
  const texts = [...turn.transcript, ...recalled.map(({ event }) => event)].map(({ text }) =>
    text.slice(0, 200),
  );
  return turn.finish({
    output: `I know: ${[turn.facts["user:kept"] ?? "", ...files, ...texts].join(" | ")}`,
  });
}

const prompt = { template: "{{input:text}}" };

export default defineTeam({
  name: "clinic",
  memory: true,
  entry: "desk",
  agents: ["desk", "sales", "inner"].map((name) => defineAgent({ name, prompt, step })),
});
