/**
 * The team of the page's tests, with something to see in each view. Walkers get their order as
 * JSON; the other agents are found by the text.
 */
import {
  defineAgent,
  defineTeam,
  type StepAgentOptions,
  type StepResult,
  type TeamDefinition,
} from "@triad/agent-worker";

/** Markup with a visible effect if the page executed or rendered it. */
export const HOSTILE: string =
  '<img src=x onerror="window.hostile=1"><script>window.hostile=2</script><b id="hostile">bold</b>';

const template =
  "You are {{agent:text}}.\nKnown: {{facts:json}}\nSaid before:\n{{transcript:text}}\nTask: {{input:text:required}}";
const prompt = { template, version: 1 };

/**
 * Hands on to the other walker, alternately by name and by skill, and renders its prompt each time.
 */
const walker = (name: string, other: string): StepAgentOptions =>
  defineAgent({
    name,
    prompt,
    capabilities: { walking: 0.9, [`walking-${name}`]: 0.8 },
    async step(turn): Promise<StepResult> {
      const { hops } = JSON.parse(turn.input) as { readonly hops: number };
      turn.prompt();
      const walked = Number(turn.facts["walked"] ?? 0) + 1;
      const facts = { walked, [`mark-${walked % 7}`]: `${name} was here` };
      const output = `${name} took hop ${walked}`;
      if (walked >= hops) return turn.finish({ output, facts, quality: 0.7 });
      return walked % 2 === 0
        ? turn.handoff({ to: other, output, facts })
        : turn.handoff({ requires: { [`walking-${other}`]: 1 }, output, facts });
    },
  });

const guide: StepAgentOptions = defineAgent({
  name: "guide",
  prompt,
  capabilities: { sights: 0.85 },
  examples: [
    "what museums are there in the west",
    "a park near the river",
    "show me something worth seeing",
  ],
  async step(turn): Promise<StepResult> {
    turn.prompt();
    for (const word of ["There ", "is ", "a ", "museum ", "in ", "the ", "west."]) turn.emit(word);
    return turn.finish({
      output: "There is a museum in the west.",
      facts: { area: "west" },
      quality: 0.9,
    });
  },
});

const innkeeper: StepAgentOptions = defineAgent({
  name: "innkeeper",
  prompt,
  capabilities: { rooms: 0.6 },
  examples: [
    "a cheap hotel in the north",
    "a room for two nights",
    "somewhere to sleep with parking",
  ],
  async step(turn): Promise<StepResult> {
    return turn.finish({ output: HOSTILE, facts: { note: HOSTILE, "<u>name</u>": [HOSTILE] } });
  },
});

const clerk: StepAgentOptions = defineAgent({
  name: "clerk",
  prompt,
  capabilities: { asking: 0.5 },
  async step(turn): Promise<StepResult> {
    return turn.finish({
      output: `the answer was ${JSON.stringify(await turn.ask("May I pay 20 dollars?"))}`,
    });
  },
});

const grump: StepAgentOptions = defineAgent({
  name: "grump",
  prompt,
  capabilities: { failing: 0.3 },
  retry: { attempts: 2, backoffMs: 1 },
  async step(): Promise<StepResult> {
    throw new Error("no <b>thank you</b>");
  },
});

/** Calls two agents in parallel, and then sleeps. */
const planner: StepAgentOptions = defineAgent({
  name: "planner",
  prompt,
  capabilities: { planning: 0.4 },
  async step(turn): Promise<StepResult> {
    await Promise.all([
      turn.call("guide", { input: "a museum" }),
      turn.call("guide", { input: "a park" }),
    ]);
    await turn.call("grump", { input: "a smile" }).catch(() => "none");
    await turn.sleep("1 day");
    return turn.finish({ output: "a plan" });
  },
});

const team: TeamDefinition = defineTeam({
  name: "sights",
  skills: [
    "walking",
    "walking-east",
    "walking-west",
    "sights",
    "rooms",
    "asking",
    "failing",
    "planning",
  ],
  agents: [walker("east", "west"), walker("west", "east"), guide, innkeeper, clerk, grump, planner],
});

export default team;
