/**
 * Shows how many facts and earlier messages a committed step's prompt contained and left out, as
 * its worker counted them. model-call.tsx shows the prompt itself.
 */
import type { StepDetailView } from "@triad/protocol/words";
import { plural, whole } from "../../format.ts";

export function Prompt({ view }: Pick<StepDetailView, "view">) {
  if (view === null) return <p class="quiet">The step did not use its prompt template.</p>;
  return (
    <ul class="left-out">
      <li>
        Facts: {whole(view.factsShown)} shown in {plural(view.factTokens, "token")}
        {view.factsLeftOut === 0
          ? ", none left out."
          : `; ${whole(view.factsLeftOut)} left out, because there was no room for more facts or the template shows none.`}
      </li>
      <li>
        Earlier messages: {plural(view.eventsShown, "event")} shown in{" "}
        {plural(view.textTokens, "token")}
        {view.eventsLeftOut === 0
          ? ", none left out."
          : `; ${whole(view.eventsLeftOut)} left out, because there was no room for more text or the template shows none. Facts are not affected.`}
      </li>
    </ul>
  );
}
