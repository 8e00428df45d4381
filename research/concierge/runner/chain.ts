/**
 * Verifies the hash chain of a conversation outside the cluster, from the events that it returns.
 */
import { hash } from "node:crypto";
import { verifyEvents } from "@triad/agent-worker";
import type { ConversationView } from "@triad/client";
import { type TranscriptEvent, TriadError } from "@triad/protocol";

/**
 * Whether the events are numbered from 1, each hash covers the event and the previous hash, and the
 * last hash is the root.
 */
export function chainHolds({ root, events }: Pick<ConversationView, "root" | "events">): boolean {
  const chain = events as readonly TranscriptEvent[];
  if (chain[0]?.seq !== 1) return false;
  try {
    verifyEvents(chain, root, (bytes) => hash("sha256", bytes, "hex"));
    return true;
  } catch (error) {
    if (error instanceof TriadError) return false;
    throw error;
  }
}
