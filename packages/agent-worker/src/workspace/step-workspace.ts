/**
 * Implements `turn.workspace`. In a step's own code, each call is an effect. Inside a tool or
 * another effect, the change is recorded with that call's result.
 */
import { hash } from "node:crypto";
import {
  type FactsDelta,
  type FileView,
  isFileId,
  type Json,
  limits,
  TriadError,
} from "@triad/protocol";
import type { FileContent } from "../authoring/file-types.ts";
import type { Turn } from "../authoring/turn.ts";
import type { WorkspaceDefinition } from "../authoring/workspace-fields.ts";
import type { CommandRun, Workspace } from "../authoring/workspace-types.ts";
import type { EffectCall } from "../effects/call.ts";
import type { StepJournal } from "../effects/journal/ports.ts";
import { journalOfRunningCall } from "../effects/running-call.ts";
import { findPageEncoding, pageOf } from "../files/text-page.ts";
import { getPageBytes, readPage } from "../models/file-reader.ts";
import type { ReadableFiles } from "../models/shown-files.ts";
import { sandboxShell } from "./sandbox-shell.ts";
import type { Shell } from "./shell.ts";
import { WorkspaceFiles, type WorkspacePorts } from "./workspace-files.ts";
import { FULL, pathOf, type StoredFile } from "./workspace-map.ts";

export interface StepWorkspacePorts extends WorkspacePorts {
  readonly turn: Turn;
  readonly commands: WorkspaceDefinition["commands"];
  readonly simulatedShell: Shell;
  readonly readable: ReadableFiles;
  effects(): StepJournal;
}

const PATHS_IN_ERROR_MAX = 30;
const EFFECT_PREFIX = "turn.workspace.";

export class StepWorkspace implements Workspace {
  private readonly ports: StepWorkspacePorts;
  private readonly files: WorkspaceFiles;
  /**
   * The step's own calls run one after the other, so that a recorded call never builds on one that
   * may run again.
   */
  private queue: Promise<unknown> = Promise.resolve();

  constructor(ports: StepWorkspacePorts) {
    this.ports = ports;
    this.files = new WorkspaceFiles(ports);
  }

  get facts(): FactsDelta | undefined {
    return this.files.facts;
  }

  get warning(): string | undefined {
    return this.files.warning;
  }

  private async runAsEffect<T>(
    name: string,
    input: object,
    work: () => Promise<T>,
    kind: "note" | "effect" = "note",
  ): Promise<T> {
    const effects = this.ports.effects();
    if (journalOfRunningCall.getStore() === effects) return work();
    // Nobody must be asked whether a file was read or written, because doing it again does no harm.
    const named = { name: EFFECT_PREFIX + name, input };
    const call: EffectCall =
      kind === "note"
        ? { ...named, kind, readOnly: true }
        : { ...named, kind, options: {}, skipsDefaultRetries: true };
    const done = this.queue.then(() => effects.run(call, work));
    // The caller gets the error.
    this.queue = done.catch(() => undefined);
    return (await done) as T;
  }

  list(): ReturnType<Workspace["list"]> {
    return this.runAsEffect("list", {}, async () =>
      [...(await this.files.list())].map(([path, { bytes }]) => ({ path, bytes })),
    );
  }

  private async findFile(path: string): Promise<StoredFile> {
    const { file, paths } = await this.runAsEffect("read", { path }, async () => {
      const all = await this.files.list();
      return all.has(path)
        ? { file: all.get(path) }
        : { paths: [...all.keys()].slice(0, PATHS_IN_ERROR_MAX) };
    });
    if (file !== undefined) return file;
    throw new TriadError(
      "TRIAD_FILE_NOT_FOUND",
      `the workspace has no file ${path}. It has: ${paths?.join(", ") || "nothing"}${this.warning === undefined ? "" : `. ${this.warning}`}`,
    );
  }

  async read(rawPath: string): Promise<Buffer> {
    const path = pathOf(rawPath);
    const skill = this.files.skill(path);
    return skill === undefined
      ? this.files.bytesOf(await this.findFile(path))
      : Buffer.from(skill.content);
  }

  /** For the tool `read_file`. @param name a path, or the id of any file of the conversation */
  async page(name: string, from: number): Promise<Json> {
    const { readable } = this.ports;
    if (isFileId(name)) return readPage({ id: name, name, type: "", bytes: 0 }, from, readable);
    const path = pathOf(name);
    const { content } = this.files.skill(path) ?? {};
    if (content === undefined) {
      const { id, type, bytes } = await this.findFile(path);
      return bytes === 0
        ? { from: 0, end: 0, text: "" }
        : readPage({ id, name: path, type, bytes }, from, readable);
    }
    const found = findPageEncoding(content);
    if (found === undefined)
      throw new Error(`${path} is no text. To see it, copy it out of its folder.`);
    const { encoding, ...note } = found;
    return {
      from,
      end: content.length,
      ...note,
      ...pageOf(content.subarray(from), encoding, from, getPageBytes(readable)),
    };
  }

  async write(rawPath: string, content: FileContent): Promise<void> {
    const path = pathOf(rawPath);
    if (
      typeof content !== "string" &&
      !(content instanceof Uint8Array) &&
      !(content instanceof Blob)
    )
      throw new TriadError(
        "TRIAD_STEP_INVALID",
        "turn.workspace.write needs a path, and then a text, a Uint8Array or a Blob",
      );
    const blob = content instanceof Blob ? content : new Blob([content as Uint8Array<ArrayBuffer>]);
    if (blob.size > limits.WORKSPACE_BYTES_MAX) throw new TriadError("TRIAD_WORKSPACE_FULL", FULL);
    const { attempt } = this.ports.dispatch;
    const sha256 = async (): Promise<string> => hash("sha256", await blob.bytes(), "hex");
    const write = async (): Promise<{ attempt: number; sha256: string }> => {
      await this.files.write(path, await blob.bytes());
      return { attempt, sha256: await sha256() };
    };
    const written = await this.runAsEffect("write", { path }, write);
    // A failed attempt has written other content, so the file is written anew. Within one attempt
    // the recorded content is kept even if the new one differs, for example by a timestamp.
    if (written.attempt < attempt && written.sha256 !== (await sha256()))
      await this.runAsEffect("write anew", { path, attempt }, write);
  }

  /** For a file of the running tool's result. Returns it with its name in the workspace. */
  async add(file: FileView): Promise<FileView> {
    return { ...file, name: await this.files.add(file) };
  }

  /** Adds the files that a subagent has attached. @param task the subagent's task */
  async receive(task: string, files: readonly FileView[]): Promise<void> {
    // The replay of an undo stops at a call without a record, and release 1.1.0 has made none here.
    const { undoes, effects = [] } = this.ports.dispatch;
    if (undoes === true && !effects.some(({ name }) => name === `${EFFECT_PREFIX}receive`)) return;
    await this.runAsEffect("receive", { task }, () => this.files.receive(files));
  }

  async remove(rawPath: string): Promise<void> {
    const path = pathOf(rawPath);
    await this.runAsEffect("remove", { path }, () => this.files.remove(path));
  }

  async run(command: string): Promise<CommandRun> {
    const { commands, turn, simulatedShell, warn } = this.ports;
    if (commands === undefined || typeof command !== "string")
      throw new TriadError(
        "TRIAD_STEP_INVALID",
        "turn.workspace.run needs a command, and an agent with `workspace: { commands }`",
      );
    const run = async (): Promise<CommandRun> => {
      const shell =
        commands === true
          ? simulatedShell
          : sandboxShell(typeof commands === "function" ? await commands(turn) : commands, warn);
      return this.files.run(command, shell, turn.signal);
    };
    return this.runAsEffect("run", { command }, run, "effect");
  }
}
