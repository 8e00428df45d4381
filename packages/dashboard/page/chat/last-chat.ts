/**
 * The conversation that this tab has tried last. So the chat is still there after a look at another
 * view.
 */
import { Store } from "../store.ts";

const KEY = "triad-try";

export const lastChat: Store<string> = new Store(sessionStorage.getItem(KEY) ?? "");
lastChat.follow(() => sessionStorage.setItem(KEY, lastChat.value));
