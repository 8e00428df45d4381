/**
 * Carries Raft frames over NATS subjects, without queue groups or requests. A reply is an ordinary
 * frame to the sender's subject.
 */

import { encodeMessage, type Subjects } from "@triad/protocol";
import { getRequestFailure } from "@triad/protocol/nats";
import { frameSender } from "../log/driver/frame.ts";
import type { RaftBus } from "../log/driver/ports.ts";
import type { NatsLink } from "./nats-link.ts";

export interface RaftBusOptions {
  readonly link: NatsLink;
  readonly subjects: Subjects;
  readonly self: string;
  /** Returns the coordinator id for a Raft id. */
  readonly nameOf: (raftId: number) => string;
  readonly onError: (error: Error) => void;
}

/**
 * Larger frames contain entries. They use another subject than votes and heartbeats, so that an
 * observer can tell them apart.
 */
const CONTROL_BYTES_MAX = 512;
/** A request that every release answers, and that changes nothing. */
const PROBE = encodeMessage({ kind: "chunkGet", hash: "0".repeat(64), scope: "here" });
const PROBE_MS = 250;

export function natsRaftBus(options: RaftBusOptions): RaftBus {
  const { link, subjects, self } = options;
  return {
    get connected() {
      return link.connected;
    },
    send(to, frame) {
      const name = options.nameOf(to);
      if (name === "" || !link.connected) return;
      link.connection.publish(
        subjects.raft(name, frame.length <= CONTROL_BYTES_MAX ? "control" : "replicate"),
        frame,
      );
    },
    probe(peer, done) {
      const name = options.nameOf(peer);
      if (name === "" || !link.connected) return done(false);
      // The nats-server itself answers if the subject has no subscriber.
      link.connection.request(subjects.chunk(name), PROBE, { timeout: PROBE_MS }).then(
        () => done(false),
        (error: unknown) => done(getRequestFailure(error) === "noResponder"),
      );
    },
    onFrame(handler) {
      // Snapshots have their own connection.
      for (const lane of ["control", "replicate"] as const) {
        link.connection.subscribe(subjects.raft(self, lane), {
          callback: (error, message) => {
            if (error) options.onError(error);
            else handler(frameSender(message.data), message.data);
          },
        });
      }
    },
  };
}
