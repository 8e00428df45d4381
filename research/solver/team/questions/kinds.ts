/**
 * The kinds of questions, which are the team's skills. Variants of a puzzle with three, five or
 * seven objects are one kind, because they need the same skill.
 */
export const KINDS = [
  "boolean_expressions",
  "causal_judgement",
  "date_understanding",
  "disambiguation_qa",
  "dyck_languages",
  "formal_fallacies",
  "geometric_shapes",
  "hyperbaton",
  "logical_deduction",
  "movie_recommendation",
  "multistep_arithmetic",
  "navigate",
  "object_counting",
  "penguins_in_a_table",
  "reasoning_about_colored_objects",
  "ruin_names",
  "salient_translation_error_detection",
  "snarks",
  "sports_understanding",
  "temporal_sequences",
  "tracking_shuffled_objects",
  "web_of_lies",
  "word_problem",
  "word_sorting",
] as const;

export type Kind = (typeof KINDS)[number];

export const isKind = (text: string): text is Kind => (KINDS as readonly string[]).includes(text);

/**
 * The kind of a BIG-Bench Hard task, by its name: `logical_deduction_five_objects`,
 * `multistep_arithmetic_two`.
 */
export function kindOfTask(task: string): Kind {
  const kind = task.replace(/_(three|five|seven)_objects$/, "").replace(/_two$/, "");
  if (!isKind(kind)) throw new Error(`unknown kind of question "${task}"`);
  return kind;
}
