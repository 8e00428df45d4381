/** A store of files for tests of teams. */
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import type { ObjectStore } from "../log/files/object-store.ts";

export function objectsInMemory(): ObjectStore {
  const objects = new Map<string, Uint8Array>();
  return {
    put: async (object, bytes) => void objects.set(object, await buffer(bytes)),
    async read(object, from, to) {
      const bytes = objects.get(object);
      if (bytes === undefined) throw new Error(`there is no object ${object}`);
      return Readable.from([bytes.subarray(from, to)]);
    },
    remove: async (object) => void objects.delete(object),
  };
}
