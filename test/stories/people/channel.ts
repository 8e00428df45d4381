import type { Message } from "../script/story.ts";
import type { Question } from "../task-list.ts";

/** How the user reaches the team. What a channel lacks is done through the API, or not at all. */
export interface Channel {
  /** Resolves when the server has taken the message. */
  say(text: string, message?: Message): Promise<void>;
  /** False if the channel need not show this question. */
  answer?(question: Question, isYes: boolean): Promise<boolean>;
  /** Whether the user can see an open question. */
  showsQuestion?(): boolean;
  edit?(text: string, which?: number): Promise<void>;
  regenerate?(): Promise<void>;
  switchVersion?(which?: number): Promise<void>;
  /** The button Stop. */
  stop?(): Promise<void>;
  /** Closes the stream. The task goes on. */
  disconnect?(): Promise<void>;
  waitUntilIdle?(): Promise<void>;
  reload?(): Promise<void>;
  /** Checks what the user sees, once all tasks have ended. */
  check?(): Promise<void>;
  /** No task waits for the buttons of a chat agent. False if the page has none. */
  clickButtons?(isYes: boolean): Promise<boolean>;
}
