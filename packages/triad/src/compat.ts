/** Releases have exported the types of these values by accident. Only `typeof` could use them. */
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
