/** The server did nothing. The request can be made again. */
export class NotTaken extends Error {
  override readonly name = "NotTaken";
  /** Tells the journal of the step that nothing happened. */
  readonly code = "ECONNREFUSED";
}

/** The server no longer knows the session. */
export class SessionOver extends NotTaken {}

/** The request was given up before the server was asked. Another connection would not help. */
export class NotAsked extends Error {}
