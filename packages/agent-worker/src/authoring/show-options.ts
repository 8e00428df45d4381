export interface ShowOptions {
  /** A later part with the same name and id takes the place of this one. */
  readonly id?: string;
  /** The part is not stored. A page gets it only in `onData`, and only while the step runs. */
  readonly transient?: boolean;
}
