/** The services and settings that a coordinator gives to its protocol adapters. */
import type { LoopLag } from "@triad/protocol";
import type { Guard } from "../api/access/guard.ts";
import type { SignInOptions } from "../api/access/sign-in.ts";
import type { Reads } from "../api/reads/reads.ts";
import type { Commands } from "../api/requests/commands.ts";
import type { FileKeeper } from "../log/files/file-keeper.ts";
import type { Sha256 } from "../ports.ts";
import type { PartPorts } from "./parts/task-parts.ts";

export interface AdapterPorts extends PartPorts {
  readonly files: Pick<FileKeeper, "add" | "read" | "garbage">;
  readonly reads: Pick<Reads, "current" | "applied" | "found">;
  readonly commands: Pick<
    Commands,
    "checkAdmission" | "submit" | "resolveEffect" | "write" | "cancel" | "forget"
  >;
  readonly loopLag: Pick<LoopLag, "recentMs">;
  readonly sha256: Sha256;
  /**
   * Signs a text so that every coordinator can verify it. Returns one signature for each key in
   * TRIAD_CONTEXT_KEY.
   */
  readonly sign: (text: string) => readonly string[];
  /**
   * Identifies the caller on routes that need no API key, but show more to a caller who has one.
   */
  readonly guard: Pick<Guard, "callerOf">;
  /** Whether every request must have the cluster's token or an API key. */
  readonly needsKey: boolean;
  /** Whether this is `triad dev`. */
  readonly isDev?: boolean;
  /** In `triad dev`: why the saved team does not load, if it doesn't. */
  readonly readLoadError?: (() => string | undefined) | undefined;
  /** Whether the model of an MCP client may approve a tool. */
  readonly mcpModelApproves: boolean;
  /**
   * Whether the MCP server rejects requests that lack something that the specification requires.
   */
  readonly mcpStrict: boolean;
  /** Absent if people can't sign in. */
  readonly signIn: Pick<SignInOptions, "issuer" | "scope" | "mcpUrl"> | undefined;
}
