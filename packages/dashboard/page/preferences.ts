/** The user's preferences, each on or off. They are kept in this browser. */
import { Store } from "./store.ts";

function preference(key: string, usual: boolean): Store<boolean> {
  const store = new Store((localStorage.getItem(key) ?? String(usual)) === "true");
  store.follow(() => localStorage.setItem(key, String(store.value)));
  return store;
}

/** Single-key shortcuts can be switched off, because they disturb people who dictate. */
export const usesKeys: Store<boolean> = preference("triad-keys", true);
export const wantsNotices: Store<boolean> = preference("triad-notices", false);
