/**
 * Types of the authoring API for the workspace: files that follow their conversation, a shell, and
 * Agent Skills.
 */

/** What a shell command has printed, and how it has ended. */
export interface CommandOutput {
  /** The standard output. A sandbox must not cut it. */
  readonly stdout: string;
  /** The standard error. A command that succeeds may write notes there too. */
  readonly stderr: string;
  /** 0 for success. Another code does not throw, so check it. */
  readonly exitCode: number;
}

/**
 * A place for real programs, such as a container. The interface is that of the package `bash-tool`.
 */
export interface Sandbox {
  /** Runs a line in a POSIX shell. */
  executeCommand(command: string): Promise<CommandOutput>;
  /** As UTF-8. Triad reads other files with the command `base64`. */
  readFile(path: string): Promise<string>;
  /** Writes the files. Their folders already exist. */
  writeFiles(files: { path: string; content: Buffer }[]): Promise<void>;
}

export interface CommandRun extends CommandOutput {
  /** The paths of the files that the command has written. */
  readonly changed: readonly string[];
  /** The paths of the files that it has removed. */
  readonly removed: readonly string[];
  /** Changes that the workspace has not taken, and why. */
  readonly notKept?: string;
}

/**
 * The files of a conversation, by relative paths. Each call is recorded, so a replay gets the same
 * and changes nothing twice.
 */
export interface Workspace {
  /**
   * Sorted by path.
   * @example const files = await turn.workspace.list();
   */
  list(): Promise<readonly { readonly path: string; readonly bytes: number }[]>;
  /**
   * Returns the bytes of a file.
   * @throws TriadError TRIAD_FILE_NOT_FOUND
   * @example const bytes = await turn.workspace.read("notes.md");
   */
  read(path: string): Promise<Buffer>;
  /**
   * Creates or replaces a file. Makes the folders too.
   * @throws TriadError TRIAD_WORKSPACE_PATH, TRIAD_WORKSPACE_FULL
   * @example await turn.workspace.write("notes.md", "Call Ann.");
   */
  write(path: string, content: Uint8Array | string | Blob): Promise<void>;
  /**
   * Removes a file, or a folder with its files.
   * @example await turn.workspace.remove("drafts");
   */
  remove(path: string): Promise<void>;
  /**
   * Runs a shell command. Needs `workspace.commands` of the agent. A command that fails is no
   * error: see `exitCode`.
   * @example const { stdout, exitCode } = await turn.workspace.run("wc -l notes.md");
   */
  run(command: string): Promise<CommandRun>;
}
