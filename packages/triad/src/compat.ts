/**
 * Deprecated exports. Earlier releases have exported the types of these values by accident, so that
 * only `typeof` could use them. They stay so that such code still compiles.
 */
export {
  /** @deprecated Import it from `@triad/agent-worker`. */
  bm25Scores,
  /** @deprecated Import it from `@triad/agent-worker`. */
  buildView,
  /** @deprecated Import it from `@triad/agent-worker`. */
  countTokens,
  /** @deprecated Import it from `@triad/agent-worker`. */
  digestOf,
  /** @deprecated Import it from `@triad/agent-worker`. */
  eventIdOf,
  /** @deprecated Import it from `@triad/agent-worker`. */
  isTeam,
  /** @deprecated Import it from `@triad/agent-worker`. */
  manifestOf,
  /** @deprecated Import it from `@triad/agent-worker`. */
  PROMPT_TOKENS_DEFAULT,
  /** @deprecated Import it from `@triad/agent-worker`. */
  parseTemplate,
  /** @deprecated Import it from `@triad/agent-worker`. */
  recallScores,
  /** @deprecated Import it from `@triad/agent-worker`. */
  renderPrompt,
  /** @deprecated Import it from `@triad/agent-worker`. */
  renderTemplate,
  /** @deprecated Import it from `@triad/agent-worker`. */
  runScores,
  /** @deprecated Import it from `@triad/agent-worker`. */
  verifyEvents,
} from "@triad/agent-worker";
