/**
 * The solver: deterministic tools and replayed language models that answer questions of 24 kinds.
 * Nothing here says who is good at which kind. All agents claim the same quality, and feedback on
 * their answers teaches the capability matrix the differences.
 *
 * A question that requires reading goes to the reader, which determines the kind and hands on to an
 * agent that is good at it. A question that requires a kind goes there directly; questions for an
 * ensemble must. A question without `requires` also starts at the reader, the only agent with
 * examples. But each hand-off teaches the router the words of the agent that solved the question,
 * so later questions may skip the reader.
 */
import {
  defineAgent,
  defineTeam,
  type StepAgentOptions,
  type StepResult,
  type TeamDefinition,
  type Turn,
} from "@triad/agent-worker";
import { type Answerer, answerersFor, READING, WITHOUT_VARIABLE } from "./answerers.ts";
import { findQuestions } from "./data/source.ts";
import { KIND_EXAMPLES } from "./questions/examples.ts";
import { isKind, KINDS } from "./questions/kinds.ts";
import { readKind } from "./questions/read-kind.ts";

/**
 * The quality that every agent claims. It is high, so that each agent is tried until its results
 * are worse. With a low claim, the best agent might never be used while another one is merely good
 * enough.
 */
const CLAIMED_QUALITY = 0.9;

/**
 * A skill of all agents except the tools. A tool that can't read a question requires it beside the
 * kind, so that the question does not come back to the tool.
 */
const LANGUAGE = "language";
/** Enough to exclude the tools, and too little to affect what is learned about the kind. */
const LANGUAGE_SHARE = 0.001;

/**
 * Each answerer also has its own name as a skill. A small weight for it in `requires` asks only
 * this one, as an examination does.
 */
const skillsOf = ({ name, kinds, tool }: Answerer): readonly string[] => [
  ...kinds,
  name,
  ...(tool ? [] : [LANGUAGE]),
];

const PROMPT = "Give the final answer alone. {{input:text:required}}";

function answerStep(answerer: Answerer, turn: Turn): StepResult {
  const output = answerer.answer(turn.input);
  if (output !== undefined) return turn.finish({ output });
  if (answerer.replayed)
    throw new Error(`${answerer.name} has no recorded answer to this question`);
  // A tool that can't read the question says so and hands on to the agents that understand free
  // text. The quality 0 teaches the router that the tool was of no use.
  const requires = {
    ...Object.fromEntries(Object.entries(turn.requires).filter(([skill]) => isKind(skill))),
    [LANGUAGE]: LANGUAGE_SHARE,
  };
  return turn.handoff({
    requires,
    output: `${answerer.name} cannot read this question`,
    quality: 0,
  });
}

const agentOf = (answerer: Answerer): StepAgentOptions =>
  defineAgent({
    name: answerer.name,
    prompt: { template: PROMPT, version: 1 },
    capabilities: Object.fromEntries(skillsOf(answerer).map((skill) => [skill, CLAIMED_QUALITY])),
    concurrency: 64,
    // A missing recording stays missing, so a retry is useless.
    retry: { attempts: 1 },
    step: (turn) => answerStep(answerer, turn),
  });

const reader: StepAgentOptions = defineAgent({
  name: "reader",
  prompt: { template: "What kind of question is this? {{input:text:required}}", version: 1 },
  capabilities: { [READING]: 1 },
  examples: KINDS.flatMap((kind) => KIND_EXAMPLES[kind]),
  concurrency: 64,
  step(turn) {
    const kind = readKind(turn.input);
    if (kind === undefined) throw new Error("the question is like none that this team knows");
    return turn.handoff({ requires: { [kind]: 1 }, output: kind });
  },
});

const without: ReadonlySet<string> = new Set(
  (process.env[WITHOUT_VARIABLE] ?? "").split(",").filter((name) => name !== ""),
);
const answerers: readonly Answerer[] = answerersFor(findQuestions(), without);

const team: TeamDefinition = defineTeam({
  name: "solver",
  skills: [...KINDS, LANGUAGE, READING, ...answerers.map(({ name }) => name)],
  agents: [reader, ...answerers.map(agentOf)],
});
export default team;
