/**
 * Caches the file contents and maps of workspaces that a thread has lately read or stored. An id is
 * a SHA-256, so nothing here gets stale. A conversation finds only its own entries.
 */
import { ExpiringMap } from "@triad/protocol/internal";

const BYTES_MAX = 64 * 2 ** 20;
/** One large file must not push out thousands of small ones. */
const FILE_BYTES_MAX = BYTES_MAX / 4;
const ENTRY_BYTES = 300;

export class ContentCache {
  private readonly kept = new ExpiringMap<Uint8Array>(BYTES_MAX);

  get bytes(): number {
    return this.kept.bytes;
  }

  /** The caller may change the bytes. */
  async read(conversation: string, id: string, load: () => Promise<Buffer>): Promise<Buffer> {
    const kept = this.kept.get(`${conversation} ${id}`);
    const content = kept === undefined ? await load() : Buffer.from(kept);
    this.keep(conversation, id, content);
    return content;
  }

  keep(conversation: string, id: string, content: Uint8Array): void {
    if (content.length > FILE_BYTES_MAX) return;
    const key = `${conversation} ${id}`;
    this.kept.set(key, this.kept.get(key) ?? new Uint8Array(content), ENTRY_BYTES + content.length);
  }
}
