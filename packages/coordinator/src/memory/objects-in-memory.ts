/** An in-memory file store for tests of teams. */
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { MissingObject, type ObjectStore } from "../log/files/object-store.ts";

export function objectsInMemory(): ObjectStore {
  const objects = new Map<string, Uint8Array>();
  return {
    put: async (object, bytes) => void objects.set(object, await buffer(bytes)),
    async read(object, from, to) {
      const bytes = objects.get(object);
      if (bytes === undefined) throw new MissingObject(object);
      return Readable.from([bytes.subarray(from, to)]);
    },
    remove: async (object) => void objects.delete(object),
  };
}
