/** Shows the runs of a conversation as one tree, and opens the chosen row beside it. */
import {
  type Branch,
  countOwnFailures,
  expandLinks,
  linkRows,
  listLines,
  type TreeLine,
} from "@triad/protocol/internal";
import type { TimelineView } from "@triad/protocol/words";
import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import { plural, whole } from "../format.ts";
import { Failed, Loading } from "../parts/controls/states.tsx";
import { Shape } from "../parts/values/status.tsx";
import { hrefs } from "../route.ts";
import { createHref, createLinkHref, findSelected, getCall, type Selection } from "./selection.ts";
import { createAxis } from "./time-axis.ts";
import { TreeBox } from "./tree-box.tsx";
import { joinTrees, type Trees, useTrees } from "./use-trees.ts";

/** A longer chat has pages, which count from its last task. */
const PAGE_TASKS = 10;

export interface Runs extends Trees {
  readonly tasks: readonly string[];
  /** The nearest tasks of the neighbouring pages. */
  readonly earlier: string | undefined;
  readonly later: string | undefined;
  /** Reads the calls of a subagent that came without them. */
  readonly load: (task: string) => void;
}

/**
 * Fetches the trees of the page of tasks that has the selected one. A run is a task with all its
 * subagents.
 */
export function useRuns({ tasks }: TimelineView, { task, run }: Selection): Runs {
  const [subagents, setSubagents] = useState<readonly string[]>(run === undefined ? [] : [task]);
  const selectedTask = run ?? task;
  const selectedIndex =
    selectedTask === "" ? tasks.length - 1 : tasks.findIndex((one) => one.task === selectedTask);
  const end =
    selectedIndex < 0
      ? 0
      : tasks.length - PAGE_TASKS * Math.floor((tasks.length - 1 - selectedIndex) / PAGE_TASKS);
  const first = Math.max(0, end - PAGE_TASKS);
  const versions = new Map(
    tasks
      .slice(first, end)
      .map((one) => [one.task, `${one.status} ${one.endedAt} ${one.asked?.length}`]),
  );
  // A timeline has only the latest tasks.
  if (selectedIndex < 0 && selectedTask !== "") versions.set(selectedTask, "");
  return {
    ...useTrees(new Map([...subagents.map((id) => [id, ""] as const), ...versions])),
    tasks: [...versions.keys()],
    earlier: tasks[first - 1]?.task,
    later: tasks[end]?.task,
    load: (id) => setSubagents((before) => [...before, id]),
  };
}

/** `retries` includes those of the children, so a surplus belongs to the branch itself. */
const isRetry = ({ retries, children }: Branch): boolean =>
  retries > children.reduce((sum, child) => sum + child.retries, 0);
const isInRetry = (branch: Branch | undefined): boolean =>
  branch !== undefined && (branch.row.isRetried === true || isInRetry(branch.parent));
const isFailure = (branch: Branch): boolean => countOwnFailures(branch) > 0 && !isInRetry(branch);
const isCrash = ({ row }: Branch): boolean => row.kind === "crash";

interface JumpProps {
  readonly to: readonly Branch[];
  readonly words: readonly [one: string, many: string];
  readonly tone: "bad" | "warn" | "off";
  readonly selected: Branch | undefined;
  readonly open: (branch: Branch) => void;
}

/** Each click opens the next of these rows. */
function JumpButton({ to, words, tone, selected, open }: JumpProps) {
  const at = selected === undefined ? -1 : to.indexOf(selected);
  const next = to[(at + 1) % to.length];
  if (next === undefined) return null;
  return (
    <button type="button" title={`Show the next ${words[0]}`} onClick={() => open(next)}>
      <Shape tone={tone} />{" "}
      {at < 0 ? plural(to.length, ...words) : `${words[0]} ${whole(at + 1)} of ${whole(to.length)}`}
    </button>
  );
}

interface RunTreeProps {
  readonly conversation: string;
  readonly runs: Runs;
  readonly selection: Selection;
}

/** Which lines are open, which one is selected, and which has the keyboard's cursor. */
function useLines({ conversation, runs, selection }: RunTreeProps, branches: readonly Branch[]) {
  const { task, step, call } = selection;
  const [toggled, setToggled] = useState<ReadonlyMap<string, boolean>>(new Map());
  const [cursor, setCursor] = useState<string>();
  const byKey = useMemo(() => new Map(branches.map((branch) => [branch.key, branch])), [branches]);
  const branchInUrl = useMemo(
    () => findSelected(branches, selection),
    [branches, task, step, call],
  );
  // Several rows open the same step, such as an agent and its crash.
  const branchAtCursor = byKey.get(cursor ?? "");
  const cursorMatchesUrl =
    branchAtCursor?.row.task === task &&
    branchAtCursor.row.step === step &&
    getCall(branchAtCursor.row) === call;
  const selected = step === 0 ? undefined : cursorMatchesUrl ? branchAtCursor : branchInUrl;
  const start = branchInUrl ?? branches.findLast(({ parent }) => parent === undefined);
  useLayoutEffect(
    () => setCursor(selected?.key ?? branchAtCursor?.key ?? start?.key),
    [selected?.key, start?.key],
  );
  const revealedBranch = selected ?? branchAtCursor;
  const lines = useMemo(
    () => listLines(branches, toggled, revealedBranch),
    [branches, toggled, revealedBranch],
  );

  const open = (branch: Branch): void => {
    const opened = new Map(toggled);
    for (let ancestor = branch.parent; ancestor; ancestor = ancestor.parent)
      opened.set(ancestor.key, true);
    setToggled(opened);
    setCursor(branch.key);
    // The browser's "Back" closes the panel, however many rows it has shown.
    location[step === 0 ? "assign" : "replace"](createHref(conversation, branch));
  };
  const onToggle = (line: TreeLine): void => {
    if (line.row.hasMore) runs.load(line.row.task);
    setToggled(new Map(toggled).set(line.key, !line.isOpen));
    setCursor(line.isFold ? lines[lines.indexOf(line) - 1]?.key : line.key);
  };
  const onOpen = (line: TreeLine): void => {
    const branch = byKey.get(line.key);
    if (branch === undefined) onToggle(line);
    else if (branch.row.link !== undefined) location.assign(createLinkHref(branch.row.link));
    else open(branch);
  };
  const onMove = (line: TreeLine): void =>
    step > 0 && !line.isFold && line.row.link === undefined ? onOpen(line) : setCursor(line.key);
  return { selected, open, box: { lines, cursor, onToggle, onOpen, onMove } };
}

export function RunTree(props: RunTreeProps) {
  const { conversation, runs } = props;
  const { tasks, byTask, error, earlier, later } = runs;
  const trees = [...byTask.values()];
  const nowMs = Math.max(...trees.map((tree) => Date.parse(tree.openedAt) + tree.nowMs));
  const { branches, axis } = useMemo(() => {
    const rows = joinTrees(tasks, byTask);
    return { branches: linkRows(expandLinks(rows)), axis: createAxis(rows, nowMs) };
  }, [tasks.join(), byTask]);
  const { selected, open, box } = useLines(props, branches);
  return (
    <section class="card run-tree" aria-labelledby="run">
      <header class="tree-tools">
        <h2 id="run">{tasks.length > 1 ? "Runs" : "Run"}</h2>
        <JumpButton
          to={branches.filter(isFailure)}
          words={["failure", "failures"]}
          tone={
            branches.some(({ row }) => row.depth === 0 && row.state === "failed") ? "bad" : "warn"
          }
          selected={selected}
          open={open}
        />
        <JumpButton
          to={branches.filter(isRetry)}
          words={["retry", "retries"]}
          tone="off"
          selected={selected}
          open={open}
        />
        <JumpButton
          to={branches.filter(isCrash)}
          words={["crashed step", "crashed steps"]}
          tone="warn"
          selected={selected}
          open={open}
        />
        {earlier && <a href={hrefs.conversation(conversation, earlier)}>Earlier tasks</a>}
        {later && <a href={hrefs.conversation(conversation, later)}>Later tasks</a>}
        {trees.some(({ isCut }) => isCut) ? (
          <span class="tone-warn">
            The run is too large for one tree. Its later rows are left out.
          </span>
        ) : null}
      </header>
      {error === undefined ? null : <Failed error={error} onRetry={runs.again} />}
      {branches.length > 0 ? (
        <TreeBox {...box} axis={axis} nowMs={nowMs} selected={selected?.key} />
      ) : null}
      {branches.length === 0 && tasks.length > 0 && error === undefined ? (
        <Loading what="the run" />
      ) : null}
    </section>
  );
}
