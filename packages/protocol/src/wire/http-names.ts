/** Names in HTTP that coordinators and the client library share. */

/** The media type of a response with one JSON value on each line. */
export const JSON_LINES = "application/jsonl";

/** The leader's responses have this header, so that clients can leave it more time for the log. */
export const LEADER_HEADER = "triad-leader";
