/**
 * The step of the routing agent, which gets the texts that a coordinator can't place by itself. It
 * asks, as far as needed: the team's embedding model, the model that chooses, and the user. It is
 * an ordinary step, so its calls are recorded and paid like those of any agent.
 */
import { TriadError } from "@triad/protocol";
import { type Described, takersOf } from "@triad/protocol/meaning";
import { wholeCharacters } from "../../core/index.ts";
import type { StepResult, Turn } from "../turn.ts";
import { choicePrompt, chosenIn, fitIntoPrompt } from "./choice-prompt.ts";
import type { Choice, ModelRanking } from "./model-ranking.ts";
import type { VectorPorts } from "./vector-types.ts";

/** What the turn of a step has for this agent. */
export interface RoutingTurn
  extends VectorPorts,
    Pick<
      Turn,
      "task" | "input" | "transcript" | "log" | "generate" | "ask" | "handoff" | "finish"
    > {
  /** Absent if somebody named this agent. */
  readonly choice: Choice | undefined;
}

export interface RoutingPlan {
  /** All but the routing agent, by name. */
  readonly agents: ReadonlyMap<string, Described>;
  /** Absent without an embedding model. */
  readonly ranking: ModelRanking | undefined;
  /** 0 without a model that chooses. */
  readonly modelBelow: number;
  /** Undefined: the model is shown all agents that take texts. */
  readonly among: number | undefined;
  readonly minConfidence: number;
  readonly fallback?: string;
  readonly words: { readonly question: string; readonly none: string; readonly sorry: string };
}

const OFFERED_TO_USER = 5;
/** A user may write something else in place of an answer. The task must not wait for good then. */
const ANSWER_WITHIN = "1d";
const MODEL_PROBLEM = /^TRIAD_(?:MODEL_|REPLAY_MISS|BUDGET_EXCEEDED)/;

export async function routingStep(turn: RoutingTurn, plan: RoutingPlan): Promise<StepResult> {
  const given = turn.choice ?? { confidence: 0, lessons: 0, candidates: [] };
  const choice = (await plan.ranking?.rank(turn.input, given, turn)) ?? given;
  const best = choice.candidates[0]?.agent;
  const to =
    (turn.choice?.takesBest && best) ??
    (await chosen(turn, choice, plan)) ??
    (turn.choice?.mayBeGreeting && best) ??
    plan.fallback ??
    (await askUser(turn, choice, plan));
  return to === undefined ? turn.finish({ output: plan.words.sorry }) : turn.handoff({ to });
}

/** Undefined if no agent fits. */
async function chosen(
  turn: RoutingTurn,
  { confidence, candidates }: Choice,
  plan: RoutingPlan,
): Promise<string | undefined> {
  const offered = confidence < plan.modelBelow ? selectOffered(candidates, plan) : [];
  const answer = offered.length > 0 ? await askModel(turn, offered) : undefined;
  if (answer !== undefined) return answer ?? undefined;
  return confidence >= plan.minConfidence || candidates.some(({ isIncumbent }) => isIncumbent)
    ? candidates[0]?.agent
    : undefined;
}

/**
 * The model is asked because the ranking is in doubt. So only `among` lets that limit its choice.
 */
function selectOffered(
  candidates: Choice["candidates"],
  { agents, among, fallback }: RoutingPlan,
): readonly Described[] {
  // While versions change, the coordinator may know agents that this worker does not.
  const best = candidates
    .filter(({ isIncumbent }, i) => among === undefined || i < among || isIncumbent)
    .flatMap(({ agent }) => agents.get(agent) ?? []);
  return among === undefined ? fitIntoPrompt(takersOf([...agents.values()], fallback), best) : best;
}

/**
 * Null if the model says that none fits. Undefined if it fails: the agents may well be able to
 * answer without it.
 */
async function askModel(
  turn: RoutingTurn,
  offered: readonly Described[],
): Promise<string | null | undefined> {
  const earlier = turn.transcript.filter(
    ({ type, task, text }) =>
      text !== "" && type !== "ended" && !(type === "opened" && task === turn.task),
  );
  try {
    const { text } = await turn.generate({
      id: "choice",
      prompt: wholeCharacters(choicePrompt(turn.input, offered, earlier)),
    });
    const answer = chosenIn(
      text,
      offered.map(({ name }) => name),
    );
    if (answer === undefined)
      turn.log.warn("the routing model named none of the agents, so the text is routed without it");
    return answer;
  } catch (error) {
    if (!(error instanceof TriadError) || !MODEL_PROBLEM.test(error.code)) throw error;
    turn.log.warn(`the routing model failed, so the text is routed without it: ${error.message}`);
    return undefined;
  }
}

async function askUser(
  turn: RoutingTurn,
  { candidates }: Choice,
  { words }: RoutingPlan,
): Promise<string | undefined> {
  const names = candidates.slice(0, OFFERED_TO_USER).map(({ agent }) => agent);
  if (names.length === 0) return undefined;
  const answer = await turn.ask(words.question, {
    id: "agent",
    choices: [...names, words.none],
    inChat: true,
    deadline: ANSWER_WITHIN,
    otherwise: words.none,
  });
  return names.find((name) => name === answer);
}
