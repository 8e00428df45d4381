/**
 * Keeps the number of open questions, and the most urgent ones, up to date. They are read again
 * only after the event stream has reported a change, and at most once a second.
 */
import type { QuestionList } from "@triad/protocol/words";
import { ask } from "./cluster.ts";
import { onTasks, overview, ownSpace } from "./live.ts";
import { Reread } from "./reread.ts";
import { Store } from "./store.ts";

const URGENT_SHOWN = 4;

export const urgent: Store<QuestionList & { readonly error?: unknown }> = new Store<QuestionList>({
  questions: [],
  total: 0,
  agents: [],
});
/** A counter that rises whenever questions may have been opened or closed. */
export const questionChanges: Store<number> = new Store(0);

export function followQuestions(): void {
  let waitingTasks = 0;
  let isStale = false;
  const reread = new Reread(() =>
    ask<QuestionList>(`/v1/questions?limit=${URGENT_SHOWN}`).then(
      (list) => urgent.set(list),
      (error: unknown) => {
        isStale = true;
        urgent.set({ ...urgent.value, error });
      },
    ),
  );
  // `more` means that tasks have changed that are not among the rows.
  onTasks((rows, more) => {
    const isShown = (id: string): boolean => urgent.value.questions.some(({ task }) => task === id);
    isStale ||=
      (more && waitingTasks + urgent.value.total > 0) ||
      rows.some(({ task, waitingFor }) => waitingFor !== undefined || isShown(task));
  });
  // The event stream drives this instead of a timer, because browsers slow down the timers of a
  // background tab.
  const refetchIfChanged = (): void => {
    const before = waitingTasks;
    waitingTasks = overview.value?.sample.waiting ?? ownSpace.value?.waiting ?? 0;
    if (!isStale && waitingTasks === before) return;
    isStale = false;
    questionChanges.set(questionChanges.value + 1);
    reread.want();
  };
  overview.follow(refetchIfChanged);
  ownSpace.follow(refetchIfChanged);
}
