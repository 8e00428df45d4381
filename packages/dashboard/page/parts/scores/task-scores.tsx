/** Shows a task's rating and scores with their reasons, and the variants that it ran with. */
import { RATING_SCORE, scoreWords, type TaskRow } from "@triad/protocol/words";

export function TaskScores({
  task: { scores = {}, variants = {} },
}: {
  readonly task: Pick<TaskRow, "scores" | "variants">;
}) {
  const drawn = Object.entries(variants).map(([agent, variant]) => `${variant} for ${agent}`);
  return (
    <>
      {Object.entries(scores).map(([name, score]) => (
        <p key={name} class={score.error === undefined ? "" : "tone-bad"} dir="auto">
          <strong>{name === RATING_SCORE ? "Rating" : `Score ${name}`}:</strong> {scoreWords(score)}
        </p>
      ))}
      {drawn.length === 0 ? null : <p class="quiet">Variants: {drawn.join(", ")}</p>}
    </>
  );
}
