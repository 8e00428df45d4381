import { whole } from "../../../packages/protocol/src/display/figures.ts";
import * as limits from "../../../packages/protocol/src/limits.ts";
import { type LimitRows, size } from "./units.ts";

export const CHAT_LIMITS: LimitRows = {
  "a request of a chat client, with its files": size(limits.CHAT_BODY_BYTES_MAX),
  "the JSON of any request": `${whole(limits.REQUEST_VALUES_MAX)} values and field names, ${whole(limits.REQUEST_FIELDS_MAX)} fields in one object, ${limits.REQUEST_DEPTH_MAX} levels`,
};
