/** The errors for a request that an MCP server has not taken, or whose session is lost. */

/** The server did nothing. The request can be made again. */
export class NotTaken extends Error {
  override readonly name = "NotTaken";
  /** Tells the journal of the step that nothing happened. */
  readonly code = "ECONNREFUSED";
}

/** The server no longer knows the session. */
export class SessionOver extends NotTaken {}

/** The server asks for the same request at a later time. */
export class RateLimited extends NotTaken {}

/** The request was given up before the server was asked. Another connection would not help. */
export class NotAsked extends Error {}

const NEW_SESSION = "A new session has nothing of what it held, such as open pages or a login.";

/** What the model reads of a call whose session is gone. A new session must not make that call. */
export class SessionLost extends Error {
  constructor({ hasBegun }: { readonly hasBegun: boolean }) {
    super(
      hasBegun
        ? `The session with this tool's server was lost after the call had begun. Its outcome is unknown, so check what it has done before you call again. ${NEW_SESSION}`
        : `The session with this tool's server was lost, so the call was not made. ${NEW_SESSION}`,
    );
  }
}
