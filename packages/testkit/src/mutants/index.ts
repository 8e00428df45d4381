/** Mutation tests: they show that a test suite detects changes in real source code. */
export {
  EXIT_KILLED,
  EXIT_NOT_APPLIED,
  EXIT_SURVIVED,
  type Mutant,
  type MutationOutcome,
  mutate,
} from "./mutant.ts";
export {
  type MutantRun,
  type MutantVerdict,
  REPOSITORY_ROOT,
  runMutant,
  runMutants,
} from "./run-mutant.ts";
