/**
 * Checks that an external nats-server answers and accepts our credentials, before anything is
 * started. It speaks only the first lines of the NATS client protocol (INFO, CONNECT, PING).
 */
import { connect, isIP, type Socket } from "node:net";
import {
  type NatsAddress,
  parseNatsAddress,
  TriadError,
  tlsProblem,
  withoutTls,
} from "@triad/protocol/words";

const PROBE_MS = 3_000;
/**
 * The INFO of a large NATS cluster lists its servers. A longer answer can't come from a
 * nats-server.
 */
const ANSWER_CHARACTERS_MAX: number = 64 * 1024;

/** The address without credentials. */
export function redactNatsUrl(text: string): string {
  return text
    .split(",")
    .map((part) => new URL(part.trim()))
    .map((url) => `${url.protocol}//${url.host}`)
    .join(",");
}

/** What a server reports about itself before login. */
export interface NatsInfo {
  readonly version: string;
  readonly maxPayloadBytes: number;
  readonly authRequired: boolean;
  readonly jetStream: boolean;
}

/**
 * Succeeds if one of the addresses works, as the clients try them in turn. Throws
 * TRIAD_NATS_UNREACHABLE or TRIAD_NATS_UNAUTHORIZED.
 */
export async function probeNats(address: string): Promise<NatsInfo> {
  let failure: unknown;
  for (const part of address.split(",")) {
    try {
      return await probeOne(part.trim(), address);
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}

/**
 * Probes one address. Like the clients, it uses the first credentials found in `all` if the address
 * itself has none.
 */
export function probeOne(address: string, all: string = address): Promise<NatsInfo> {
  const url = new URL(address);
  const credentials = parseNatsAddress(all);
  const redactedUrl = redactNatsUrl(url.href);
  const host = url.hostname.replace(/^\[|\]$/g, "");
  return new Promise((resolve, reject) => {
    let socket: Socket = connect({ host, port: Number(url.port || "4222") });
    let text = "";
    let info: Readonly<Record<string, unknown>> = {};
    const settle = (error?: TriadError): void => {
      socket.destroy();
      if (error === undefined) resolve(toNatsInfo(info));
      else reject(error);
    };
    const unreachable = (why: string): void =>
      settle(
        new TriadError(
          "TRIAD_NATS_UNREACHABLE",
          `no nats-server answers at ${redactedUrl} (${why})`,
        ),
      );
    const onData = (chunk: Buffer): void => {
      text += chunk.toString("utf8");
      if (text.length > ANSWER_CHARACTERS_MAX)
        unreachable("the program there is not a nats-server");
      for (let lineEnd = text.indexOf("\r\n"); lineEnd >= 0; lineEnd = text.indexOf("\r\n")) {
        const line = text.slice(0, lineEnd);
        text = text.slice(lineEnd + 2);
        handleLine(line);
      }
    };
    const handleLine = (line: string): void => {
      if (line.startsWith("INFO ")) handleInfo(line.slice(5));
      else if (line === "PONG") settle();
      else if (/^-ERR.*(authorization|authentication|credentials|permission)/i.test(line))
        settle(
          new TriadError(
            "TRIAD_NATS_UNAUTHORIZED",
            `the nats-server at ${redactedUrl} refused the credentials`,
          ),
        );
      else if (line.startsWith("-ERR")) unreachable(line.slice(0, 120));
      else if (line !== "PING" && line !== "+OK")
        unreachable("the program there is not a nats-server");
    };
    const handleInfo = (infoText: string): void => {
      info = parseInfo(infoText);
      const offersTls = info.tls_required === true || info.tls_available === true;
      if (credentials.tls !== undefined && !offersTls) {
        settle(new TriadError("TRIAD_NATS_UNREACHABLE", withoutTls(redactedUrl)));
        return;
      }
      if (info.tls_required !== true && credentials.tls === undefined) {
        socket.write(buildHandshake(credentials));
        return;
      }
      socket.removeAllListeners("data");
      // An import would read the root certificates in every command that has this file.
      const tls = process.getBuiltinModule("node:tls");
      // SNI does not allow an IP address, and the NATS clients leave it out too.
      socket = tls.connect({ socket, servername: isIP(host) === 0 ? host : "" });
      listen();
      socket.once("secureConnect", () => socket.write(buildHandshake(credentials)));
    };
    const listen = (): void => {
      socket.setTimeout(PROBE_MS, () => unreachable(`no answer in ${PROBE_MS} ms`));
      socket.on("error", (error: NodeJS.ErrnoException) => {
        const problem = tlsProblem(redactedUrl, error);
        if (problem === undefined) unreachable(error.code ?? error.message);
        else settle(new TriadError("TRIAD_NATS_UNREACHABLE", problem));
      });
      socket.on("close", () => unreachable("the server closed the connection"));
      socket.on("data", onData);
    };
    listen();
  });
}

function parseInfo(infoText: string): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(infoText);
    return typeof value === "object" && value !== null ? { ...value } : {};
  } catch {
    return {}; // not JSON: the answer to CONNECT will show the problem
  }
}

function toNatsInfo(info: Readonly<Record<string, unknown>>): NatsInfo {
  return {
    version: typeof info.version === "string" ? info.version : "unknown",
    maxPayloadBytes: typeof info.max_payload === "number" ? info.max_payload : 0,
    authRequired: info.auth_required === true,
    jetStream: info.jetstream === true,
  };
}

function buildHandshake({ user, pass, token }: NatsAddress): string {
  const credentials =
    token === undefined ? (user === undefined ? {} : { user, pass }) : { auth_token: token };
  return `CONNECT ${JSON.stringify({ verbose: false, pedantic: false, lang: "triad", version: "0", protocol: 1, ...credentials })}\r\nPING\r\n`;
}
