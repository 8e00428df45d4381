/** The limits of clusters, deployments, traces and storage. */
import {
  MODEL_CHECK_MS,
  PROBES_PER_MODEL_MAX,
} from "../../../packages/agent-worker/src/model-check/check-models.ts";
import { HEAP_MB_MAX } from "../../../packages/agent-worker/src/process/threads/memory-share.ts";
import { STEP_BYTES } from "../../../packages/agent-worker/src/steps/working-set.ts";
import { GIVE_UP_AFTER } from "../../../packages/cli/src/cluster/cluster-children.ts";
import { KEPT as VERSIONS_KEPT } from "../../../packages/cli/src/cluster/kept-versions.ts";
import { TASKS_LISTED_MAX } from "../../../packages/cli/src/deploy-check/check-report.ts";
import { WORKERS_MAX } from "../../../packages/cli/src/settings/settings.ts";
import { AGE_MS_MAX, AGE_MS_MIN } from "../../../packages/cli/src/settings/values.ts";
import { LOG_BYTES_MAX } from "../../../packages/cli/src/supervisor/log-file.ts";
import {
  MESSAGES_MAX,
  TEXT_MAX,
  TRACE_MAX,
} from "../../../packages/coordinator/src/api/tracing/span-content.ts";
import { WAIT_MS_MAX as TEAM_WAIT_MS_MAX } from "../../../packages/coordinator/src/leader/duties/team-wait.ts";
import {
  COMMAND_WAIT_MS_MAX,
  START_LIMIT_MIN,
} from "../../../packages/coordinator/src/leader/live/start-limit.ts";
import { LIVE_PEER_MS } from "../../../packages/coordinator/src/log/snapshot/log-keeper.ts";
import { DEATHS_MAX } from "../../../packages/coordinator/src/rules/state/tasks/failures/suspects.ts";
import { TOOLS_MAX } from "../../../packages/coordinator/src/rules/state/team/version-tools.ts";
import { whole } from "../../../packages/protocol/src/display/figures.ts";
import * as limits from "../../../packages/protocol/src/limits.ts";
import { type LimitRows, size, time } from "./units.ts";

const MIB = 1024 ** 2;

export const CLUSTER_LIMITS: LimitRows = {
  coordinators: whole(limits.COORDINATORS_MAX),
  "workers of `triad up --workers`": whole(WORKERS_MAX),
  "pools of a team": whole(limits.POOLS_MAX),
  "the heap of a worker's thread, and its buffers": `${size(HEAP_MB_MAX * MIB)} each, or less in a small container. Above that, only the thread is terminated`,
  "a worker's memory for running steps": `half of its threads' heaps, and at most half of the machine's memory. A step counts ${size(STEP_BYTES)} and two bytes for each character of its history. Further tasks go to other workers, or wait`,
  "crashes of workers that one step causes": `${DEATHS_MAX} without a recorded result between them. The step then fails with \`TRIAD_STEP_UNSTABLE\``,
  "a request's wait for a silent leader": `${time(limits.SILENT_LEADER_MS)}. It then gets 503, and can be retried`,
  "a command's wait for the leader": `above ${time(COMMAND_WAIT_MS_MAX)}, a new task begins only while fewer than ${START_LIMIT_MIN} steps run`,
  "a follower's absence": `after ${time(LIVE_PEER_MS)}, it may need a snapshot to catch up`,
  "failed starts of a coordinator under `triad up`": `${GIVE_UP_AFTER} in a row. It is then no longer restarted`,
  "the log file of a process": `${size(LOG_BYTES_MAX)}. It is then rotated`,
  "versions whose code the data directory keeps": `the last ${VERSIONS_KEPT}`,
  "the check of a new model": `${PROBES_PER_MODEL_MAX} combinations of settings and tools, and ${time(MODEL_CHECK_MS)} for a response. Beyond either, you get a warning`,
  "tasks that `triad deploy --check --json` lists": `${whole(TASKS_LISTED_MAX)} of each group`,
  "tools with their own figures in a version": `${TOOLS_MAX}. The others are counted together`,
  "messages in a trace": `${whole(TEXT_MAX)} characters of a text, the newest ${whole(MESSAGES_MAX)} of a model call, and ${whole(TRACE_MAX)} in all. The rest is left out`,
  "`--retention` and `--key-ttl`": `${time(AGE_MS_MIN)} to ${time(AGE_MS_MAX)}`,
  "the expiry of chats and memory after a start": `waits for a worker for up to ${time(TEAM_WAIT_MS_MAX)}, because the team may have a longer retention`,
};
