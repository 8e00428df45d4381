/**
 * The name that the dashboard's user has typed. It is sent with every answer, and kept in this
 * browser.
 */
import { Store } from "./store.ts";

const KEY = "triad-name";

export const personName: Store<string> = new Store(localStorage.getItem(KEY) ?? "");

export function setPersonName(name: string): void {
  localStorage.setItem(KEY, name);
  personName.set(name);
}
