/** What the hidden checks of the manual's samples can use, under the name `check`. */
import { mock } from "node:test";
import { defineTeam, type Json, type TeamDefinition, type TeamOptions } from "triad";
import {
  runStep,
  type ScriptedAnswer,
  type StepGiven,
  type StepRun,
  type TestConversationWithReports,
  testConversation,
} from "triad/testing";

type Agents = TeamOptions["agents"];

/** The first agent gets each message. */
const makeTeam = (agents: Agents): TeamDefinition =>
  defineTeam({
    name: "desk",
    model: "openai:gpt-4.1-mini",
    entry: agents[0]?.name ?? "",
    agents,
  });

export const call = (name: string, input: Json = {}): ScriptedAnswer => ({
  calls: [{ name, input }],
});

export const chat = (
  agents: Agents,
  model: readonly ScriptedAnswer[],
): TestConversationWithReports => testConversation(makeTeam(agents), { model });

export const step = (agent: Agents[number], given: StepGiven): Promise<StepRun> =>
  runStep(makeTeam([agent]), agent.name, given);

/** Returns the requests that `action` makes with `fetch`. None is sent: `respond` answers them. */
export async function requests(
  action: () => Promise<unknown>,
  respond = (): Response => Response.json({}),
): Promise<readonly Request[]> {
  const made: Request[] = [];
  const fetching = mock.method(globalThis, "fetch", (url: string, init: RequestInit) => {
    made.push(new Request(url, init));
    return Promise.resolve(respond());
  });
  await action().finally(() => fetching.mock.restore());
  return made;
}
