/** Unpacks the XML parts of a document, and nothing else. */
import { on } from "node:events";
import { buffer } from "node:stream/consumers";
import { promisify } from "node:util";
import yauzl, { type Entry, type Options, type ZipFile } from "yauzl";
import { CONVERSION, MIB } from "../../files/conversion.ts";
import { Unreadable } from "../unreadable.ts";

/**
 * By their paths. The sizes are checked before anything is unpacked, and yauzl ends a part that is
 * larger than it says.
 */
export async function xmlParts(bytes: Uint8Array): Promise<ReadonlyMap<string, Buffer>> {
  const zip = await promisify<Buffer, Options, ZipFile>(yauzl.fromBuffer)(Buffer.from(bytes), {
    lazyEntries: false,
  });
  const entries: Entry[] = [];
  for await (const [entry] of on(zip, "entry", { close: ["end"] }))
    if (/\.(?:xml|rels)$/.test(entry.fileName)) entries.push(entry);
  if (entries.some((entry) => entry.isEncrypted())) throw new Unreadable("it has a password");
  const { unpackedBytesMax } = CONVERSION;
  if (entries.reduce((sum, { uncompressedSize }) => sum + uncompressedSize, 0) > unpackedBytesMax)
    throw new Unreadable(`it unpacks to more than ${unpackedBytesMax / MIB} MiB`);
  const open = promisify<Entry, NodeJS.ReadableStream>(zip.openReadStream.bind(zip));
  const parts = new Map<string, Buffer>();
  for (const entry of entries) parts.set(entry.fileName, await buffer(await open(entry)));
  return parts;
}
