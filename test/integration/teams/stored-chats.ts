/** The airline of rounds.ts, with titles for its chats. */
import { defineTeam } from "@triad/agent-worker";
import { airline } from "./rounds.ts";

export default defineTeam({ ...airline, chats: { retention: "365d", title: true } });
