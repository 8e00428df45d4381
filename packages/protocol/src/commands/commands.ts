/**
 * The list of all commands. A command is the only way to change the cluster's state. The leader
 * appends it to the Raft log, and every coordinator then applies it by the same rules
 * (coordinator/src/rules/state/apply.ts). The state may have changed since the command was sent, so
 * those rules also decide whether it still takes effect.
 *
 * The files beside this one define the commands and explain their fields. Stored logs and the
 * processes of the previous release use the same schemas, so a field can't be renamed or removed.
 */

import { z } from "zod";
import { addKey, limitSpace, noteBackup, removeKey } from "../api/access.ts";
import { noteShown } from "../conversation/transcript.ts";
import { setVariant } from "../team/scores.ts";
import type { Shape } from "../wire/schema-parts.ts";
import { callPaid } from "./call-paid.ts";
import { chatApproval, chatStopped } from "./chat-agents.ts";
import { adoptChat, changeChat, noteExport, removeChats } from "./chats.ts";
import {
  cancelBackground,
  effectDone,
  effectIntended,
  effectResolved,
  startBackground,
} from "./effect-commands.ts";
import { correctRouting, feedback } from "./feedback.ts";
import { addFile, beginUpload, dropObjects, pauseRetention } from "./files.ts";
import { freeKey } from "./free-key.ts";
import { noteCluster } from "./history.ts";
import { noticesSent, setNoticeAddresses, setSpaceWebhook } from "./outbox.ts";
import { noteRequest } from "./requests.ts";
import { reserveCost } from "./reserve-cost.ts";
import { forgetConversation, setConfig, tick } from "./retention-commands.ts";
import { addSchedule, removeSchedule, startSlot } from "./schedule-commands.ts";
import { storeTexts } from "./shared-texts.ts";
import { removeSignals, sendSignal } from "./signals.ts";
import { assignSteps, stepFailed, stepFinished, stepLost, stepWaits } from "./step-commands.ts";
import { endTask, openTask, retryTask, startTask } from "./task-commands.ts";
import {
  drainWorker,
  registerTeam,
  registerWorker,
  shareVersion,
  stageTeam,
  workerLost,
} from "./team-commands.ts";
import { toolEnded } from "./tool-ended.ts";
import { forgetUploads, forgetUser, setUserFacts } from "./user-memory.ts";

export const commandSchema = z.discriminatedUnion("type", [
  // The team and its workers
  registerTeam, // installs a version of the team's agents
  stageTeam, // uploads one part of a team that is too large for one command
  registerWorker, // announces a worker that can run steps
  shareVersion, // splits the tasks between two versions of the team, as for a canary
  drainWorker, // gives a worker no new steps
  workerLost, // frees the steps of a worker that has left or stopped responding

  // Requests and chats
  openTask, // accepts a request as a new task
  noteRequest, // remembers which task a request without an idempotency key got
  noteShown, // keeps the text that a step had streamed before it was stopped
  adoptChat, // turns a chat that the browser has kept into a stored chat
  changeChat, // changes a stored chat, such as its title or its visible branch
  removeChats, // deletes stored chats that have not been used since a given time
  noteExport, // writes an export of chats into the audit log

  // How a run of a step ends
  stepFinished, // commits the step's output
  stepFailed, // ends an attempt with an error
  stepLost, // runs the step again, after its thread has died
  stepWaits, // suspends the step

  // What a step calls and waits for
  effectIntended, // records a call before it is made, or asks a question
  effectDone, // records the outcome of a call
  reserveCost, // reserves a part of a budget for a model call
  callPaid, // counts the cost of a model call that has no recorded outcome
  toolEnded, // records the outcome of a tool call that is not an effect itself
  storeTexts, // supplies long texts that recorded model calls refer to
  chatApproval, // records that a chat agent asks for an approval, or uses one
  chatStopped, // says that a stopped run of a chat agent is saving its answer
  freeKey, // lets the retry of a failed call have a new idempotency key
  effectResolved, // answers a question, or decides about a call whose outcome is unknown
  startBackground, // starts a task that the step does not wait for
  cancelBackground, // cancels such a task
  sendSignal, // delivers an outside event to the steps that wait for it
  removeSignals, // deletes the stored signals of one name

  // Starting and ending work
  assignSteps, // gives waiting steps an agent and a worker
  endTask, // cancels a task, or ends it as expired or failed
  retryTask, // continues a failed task
  startTask, // starts a delayed task, or wakes its step
  addSchedule, // creates a cron schedule
  removeSchedule, // deletes one
  startSlot, // opens the task of a schedule whose time has come

  // Ratings and experiments
  feedback, // rates a step
  correctRouting, // names the agent that should have got a task
  setVariant, // stops or resumes a variant of an agent

  // Administration
  setConfig, // sets how long tasks and idempotency keys are kept
  addKey, // creates an API key
  removeKey, // revokes one
  limitSpace, // sets the limits of a tenant
  noteBackup, // writes the download of a backup into the audit log
  pauseRetention, // keeps retention from deleting files while a backup copies them
  forgetConversation, // deletes a conversation with its tasks

  // Files
  beginUpload, // reserves an object in the file store
  addFile, // makes a completely written object a file
  dropObjects, // marks failed uploads as garbage, or confirms that garbage was deleted

  // The data of a user
  setUserFacts, // corrects what the team remembers about a user
  forgetUser, // deletes a user's facts and remembered messages
  forgetUploads, // deletes a user's uploads that no task has used

  // Webhooks
  setNoticeAddresses, // sets the cluster's webhook addresses
  noticesSent, // records up to which message an address has accepted its webhooks
  setSpaceWebhook, // sets or removes the webhook address of a tenant

  // The leader's housekeeping
  noteCluster, // writes changes of the coordinators into the cluster's history
  tick, // advances log time, and deletes expired records
]);
export type Command = Shape<typeof commandSchema>;
export type CommandType = Command["type"];
