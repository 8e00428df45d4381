/** What a coordinator does with TRIAD_CONTEXT_KEY. The key is read at its first use. */
import { createCipheriv, createHmac, hash, randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { CONTEXT_CIPHER, contextSecret, type RuntimeContext } from "@triad/protocol";

export class ContextKey {
  private readonly env: NodeJS.ProcessEnv;
  private secret: string | undefined;

  /** @param file replaces the environment's key */
  constructor(file: string | undefined) {
    this.env = file === undefined ? process.env : { TRIAD_CONTEXT_KEY_FILE: file };
  }

  /**
   * Encrypts a `runtimeContext`. protocol/src/tasks/runtime-context.ts has the format.
   * @throws TriadError TRIAD_CONTEXT_KEY
   */
  seal(context: RuntimeContext): string {
    const key = hash("sha256", this.readSecret(), "buffer");
    const nonce = randomBytes(CONTEXT_CIPHER.nonceBytes);
    const cipher = createCipheriv(CONTEXT_CIPHER.name, key, nonce);
    const sealed = [cipher.update(JSON.stringify(context)), cipher.final()];
    return Buffer.concat([nonce, cipher.getAuthTag(), ...sealed]).toString("base64");
  }

  /** Undefined if no key is set. @throws TriadError TRIAD_CONTEXT_KEY if it can't be used */
  sign(text: string): string | undefined {
    if (!this.env["TRIAD_CONTEXT_KEY"] && !this.env["TRIAD_CONTEXT_KEY_FILE"]) return undefined;
    return createHmac("sha256", `signature ${this.readSecret()}`).update(text).digest("hex");
  }

  private readSecret(): string {
    this.secret ??= contextSecret(this.env, (file) => readFileSync(file, "utf8"));
    return this.secret;
  }
}
