/**
 * Remembers the conversation that this tab last had in the Try view, so that the chat is still
 * there after the user has looked at another view.
 */
import { Store } from "../store.ts";

const KEY = "triad-try";

export const lastChat: Store<string> = new Store(sessionStorage.getItem(KEY) ?? "");
lastChat.follow(() => sessionStorage.setItem(KEY, lastChat.value));
