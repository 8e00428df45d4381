/**
 * Labels: short texts that a submitter notes on a task. They change nothing about how it runs. A
 * line in the table is all that a new label needs: it is accepted with tasks and schedules, stored,
 * shown in each view of a task, passed on to the tasks that it calls, and lists can be filtered by
 * it. `triad` has a flag for each.
 */
export const LABELS = {
  user: "The person for whom the task is done.",
} as const;

type Label = keyof typeof LABELS;
export type Labels = { readonly [Name in Label]?: string };

/** Builds an object with one value for each label, such as the fields of a schema. */
export function eachLabel<T>(make: (description: string) => T): { readonly [Name in Label]: T } {
  return Object.fromEntries(
    Object.entries<string>(LABELS).map(([name, about]) => [name, make(about)]),
  ) as { readonly [Name in Label]: T };
}

/** Picks the labels out of a task, a request or a filter. */
export function labelsOf(from: Labels): Labels {
  const given: Readonly<Record<string, string | undefined>> = from;
  return Object.fromEntries(
    Object.keys(LABELS).flatMap((name) => (given[name] === undefined ? [] : [[name, given[name]]])),
  );
}

/** Whether a task has all these labels. */
export function hasLabels(task: Labels, wanted: Labels): boolean {
  const own: Readonly<Record<string, string | undefined>> = task;
  return Object.entries<string>(labelsOf(wanted)).every(([name, text]) => own[name] === text);
}
