/** What the protocol adapters use of their coordinator. */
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
  /** Signatures that all coordinators can check: one for each key of TRIAD_CONTEXT_KEY. */
  readonly sign: (text: string) => readonly string[];
  /** For routes that need no key, but show more with one. */
  readonly guard: Pick<Guard, "callerOf">;
  /** Whether every request must show the token or a key. */
  readonly needsKey: boolean;
  /** Whether this is `triad dev`. */
  readonly isDev?: boolean;
  /** In `triad dev`: why the saved team does not load, if it doesn't. */
  readonly readLoadError?: (() => string | undefined) | undefined;
  /** Whether the model of an MCP client may approve a tool. */
  readonly mcpModelApproves: boolean;
  /** Whether the MCP server refuses requests that lack what the specification demands. */
  readonly mcpStrict: boolean;
  /** Absent if people can't sign in. */
  readonly signIn: Pick<SignInOptions, "issuer" | "scope" | "mcpUrl"> | undefined;
}
