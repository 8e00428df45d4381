/**
 * Carries snapshots over their own NATS connection, so that data in its socket buffer does not
 * delay votes and heartbeats.
 */
import type { SnapshotBus } from "../log/snapshot/ports.ts";
import type { RaftBusOptions } from "./raft-bus.ts";

export function natsSnapshotBus({
  link,
  subjects,
  self,
  nameOf,
  onError,
}: RaftBusOptions): SnapshotBus {
  return {
    get connected() {
      return link.connected;
    },
    send(to, frame) {
      const name = nameOf(to);
      if (name !== "" && link.connected)
        link.connection.publish(subjects.raft(name, "snapshot"), frame);
    },
    onFrame(handler) {
      link.connection.subscribe(subjects.raft(self, "snapshot"), {
        callback: (error, message) => {
          if (error) onError(error);
          else handler(message.data);
        },
      });
    },
  };
}
