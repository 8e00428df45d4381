/**
 * The step of the built-in routing agent. A coordinator can ask neither a model nor a person. So a
 * message such as "It doesn't work", which fits several agents, comes here with the coordinator's
 * ranking. This step decides, and hands off. Its calls are recorded and paid like any agent's.
 *
 * The incumbent is the agent that answered last in the conversation.
 */
import { TriadError } from "@triad/protocol";
import { type Described, takersOf } from "@triad/protocol/meaning";
import { wholeCharacters } from "../../core/index.ts";
import type { StepResult, Turn } from "../turn.ts";
import {
  buildChoicePrompt,
  fitIntoPrompt,
  type ModelVerdict,
  parseModelAnswer,
} from "./choice-prompt.ts";
import type { Choice, ModelRanking } from "./model-ranking.ts";
import type { VectorPorts } from "./vector-types.ts";

/** The part of a turn that the routing agent uses. */
export interface RoutingTurn
  extends VectorPorts,
    Pick<
      Turn,
      "task" | "input" | "transcript" | "log" | "generate" | "ask" | "handoff" | "finish"
    > {
  /** The coordinator's ranking. Absent if a request has named the routing agent. */
  readonly choice: Choice | undefined;
}

/** The team's `routing`, with its defaults filled in. */
export interface RoutingPlan {
  /** All but the routing agent, by name. */
  readonly agents: ReadonlyMap<string, Described>;
  /** For each agent that shares a declared job: the first agent with that job. */
  readonly jobs: ReadonlyMap<string, string>;
  /** Absent without an embedding model. */
  readonly ranking: ModelRanking | undefined;
  /** The routing model is asked below this confidence. 0 if the team has none. */
  readonly modelBelow: number;
  /** The routing model sees only so many of the best agents. Undefined: it sees all. */
  readonly among?: number | undefined;
  /** Below this confidence, no agent fits. */
  readonly minConfidence: number;
  readonly fallback?: string;
  readonly words: { readonly question: string; readonly none: string; readonly sorry: string };
}

const NO_RANKING: Choice = { confidence: 0, lessons: 0, candidates: [] };
const OFFERED_TO_USER = 5;
/** A user may write something else in place of an answer. The task must not wait for good then. */
const ANSWER_WITHIN = "1d";
const MODEL_PROBLEM = /^TRIAD_(?:MODEL_|REPLAY_MISS|BUDGET_EXCEEDED|PRICE_MISSING)/;

export async function runRoutingStep(turn: RoutingTurn, plan: RoutingPlan): Promise<StepResult> {
  const builtIn = turn.choice ?? NO_RANKING;
  const ranking = (await plan.ranking?.rank(turn.input, builtIn, turn)) ?? builtIn;
  const agent = await chooseAgent(turn, ranking, plan);
  if (agent === undefined) return turn.finish({ output: plan.words.sorry });
  return turn.handoff({ to: agent });
}

/** Undefined if the user says that no agent fits. */
async function chooseAgent(
  turn: RoutingTurn,
  ranking: Choice,
  plan: RoutingPlan,
): Promise<string | undefined> {
  const best = ranking.candidates[0]?.agent;

  // 1. A bare "Hi" or a short reply has come here only to be ranked by the embedding model.
  if (best !== undefined && turn.choice?.takesBest) return best;

  // 2. The routing model decides. Without its answer, the ranking does, if it is sure enough.
  const answer = await askModel(turn, ranking, plan);
  if (answer.kind === "agent") return answer.agent;
  if (best !== undefined && answer.kind === "unknown" && isSureEnough(ranking, plan)) return best;

  // 3. No agent fits. Anybody can answer a greeting. Other messages need the fallback or the user.
  if (best !== undefined && turn.choice?.mayBeGreeting) return best;
  return plan.fallback ?? askUser(turn, ranking, plan);
}

/** In a running conversation, a message that fits no agent is normal, such as "Yes, please". */
function isSureEnough({ confidence, candidates }: Choice, plan: RoutingPlan): boolean {
  return confidence >= plan.minConfidence || candidates.some(({ isIncumbent }) => isIncumbent);
}

/**
 * The model is asked because the ranking is uncertain. So the ranking limits the model's choice
 * only if `among` is set.
 */
function selectOfferedAgents(
  candidates: Choice["candidates"],
  { agents, among, fallback }: RoutingPlan,
): readonly Described[] {
  // While versions change, the coordinator may know agents that this worker does not.
  const best = candidates
    .filter(({ isIncumbent }, i) => among === undefined || i < among || isIncumbent)
    .flatMap(({ agent }) => agents.get(agent) ?? []);
  return among === undefined ? fitIntoPrompt(takersOf([...agents.values()], fallback), best) : best;
}

/** A failure of the model does not fail the task, because the agents may answer without it. */
async function askModel(
  turn: RoutingTurn,
  { confidence, candidates }: Choice,
  plan: RoutingPlan,
): Promise<ModelVerdict> {
  const offered = confidence < plan.modelBelow ? selectOfferedAgents(candidates, plan) : [];
  if (offered.length === 0) return { kind: "unknown" };
  const earlier = turn.transcript.filter(
    ({ type, task, text }) =>
      text !== "" && type !== "ended" && !(type === "opened" && task === turn.task),
  );
  try {
    const { text } = await turn.generate({
      id: "choice",
      prompt: wholeCharacters(buildChoicePrompt(turn.input, offered, earlier)),
    });
    const answer = parseModelAnswer(
      text,
      offered.map(({ name }) => name),
    );
    if (answer.kind === "unknown")
      turn.log.warn("the routing model named none of the agents, so the text is routed without it");
    return answer;
  } catch (error) {
    if (!(error instanceof TriadError) || !MODEL_PROBLEM.test(error.code)) throw error;
    turn.log.warn(`the routing model failed, so the text is routed without it: ${error.message}`);
    return { kind: "unknown" };
  }
}

async function askUser(
  turn: RoutingTurn,
  { candidates }: Choice,
  { words, jobs }: RoutingPlan,
): Promise<string | undefined> {
  const oneForEachJob = new Set(candidates.map(({ agent }) => jobs.get(agent) ?? agent));
  const names = [...oneForEachJob].slice(0, OFFERED_TO_USER);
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
