/**
 * Guesses which agents can replace each other (have the same *job*), for teams with `defaults`
 * before "0.8". In those teams, agents with equal descriptions, examples, tools and capabilities
 * count as having the same job.
 */
import { type Described, declaresJob, groupByJob, type SharedJobs } from "../meaning/purposes.ts";

function describeJob(agent: Described): string | undefined {
  // The template of a hand-written step says nothing about its code.
  if (!declaresJob(agent) && agent.instructed === undefined) return undefined;
  const { capabilities, prompt, description = prompt.template, examples, toolTexts } = agent;
  return JSON.stringify([Object.keys(capabilities).sort(), description, examples, toolTexts]);
}

export const guessSharedJobs = (agents: readonly Described[]): SharedJobs =>
  groupByJob(agents, describeJob);
