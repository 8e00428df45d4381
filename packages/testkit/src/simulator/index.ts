/**
 * Deterministic simulation of time, disk, network and randomness from one seed. It is independent
 * of the simulated code.
 */
export { EventQueue, VirtualProcess } from "./event-queue.ts";
export { SeededRandom } from "./seeded-random.ts";
export { TraceHash } from "./trace-hash.ts";
export { VirtualClock } from "./virtual-clock.ts";
export { VirtualDisk, type VirtualDiskOptions, type VirtualFile } from "./virtual-disk.ts";
export {
  type NetworkFaults,
  NO_NETWORK_FAULTS,
  type VirtualBus,
  VirtualNetwork,
} from "./virtual-network.ts";
