/**
 * `triad signals send`, `show` and `delete`. A signal is a named event for which tasks wait with
 * `turn.waitFor`.
 */
import { longNumberIn, longNumberProblem, parsedJson, TriadError } from "@triad/protocol/words";
import { type ClusterFlags, connectCluster } from "../../connection/connect.ts";
import { describeSignalWait } from "../../tasks/standstill.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, json, table } from "../../terminal/output.ts";

interface SignalFlags extends ClusterFlags {
  readonly json?: boolean;
  readonly space?: string;
}

const selectSpace = ({ space }: SignalFlags): Pick<SignalFlags, "space"> =>
  space === undefined ? {} : { space };

export async function runSignalsSend(
  name: string,
  text: string | undefined,
  flags: SignalFlags,
): Promise<number> {
  const value = text === undefined ? null : parseData("signals send", text);
  const client = await connectCluster(flags);
  const receipt = await client.signal(name, value, selectSpace(flags));
  if (flags.json === true) json(receipt);
  else data(receipt.repeated ? `${name} was sent before; nothing has changed` : `${name} is sent`);
  return EXIT.done;
}

/** Invalid JSON is rejected. If it were sent as plain text, it could irreversibly end a wait. */
export function parseData(command: string, text: string): unknown {
  const value = parsedJson(text);
  if (value === undefined && /^\s*[{["]/.test(text))
    throw new TriadError("TRIAD_USAGE", `${command}: the data begins like JSON, but is not valid`);
  if (value === undefined) return text;
  const long = longNumberIn(text);
  if (long === undefined) return value;
  throw new TriadError("TRIAD_USAGE", `${command}: ${longNumberProblem(long)}`);
}

export async function runSignalsShow(name: string, flags: SignalFlags): Promise<number> {
  const client = await connectCluster(flags);
  const list = await client.signals(name, selectSpace(flags));
  if (flags.json === true) {
    json(list);
    return EXIT.done;
  }
  const rows = list.signals.map((one) => [one.sentAt, one.sentBy ?? "", JSON.stringify(one.data)]);
  if (rows.length === 0) data("no signal with this name is stored");
  else data(table(["SENT", "BY", "DATA"], rows, { texts: ["DATA"] }));
  if (list.waits.length === 0) data("no task waits for it");
  for (const wait of list.waits) data(`task ${wait.task} ${describeSignalWait(wait)}`);
  return EXIT.done;
}

export async function runSignalsDelete(name: string, flags: SignalFlags): Promise<number> {
  const client = await connectCluster(flags);
  await client.removeSignals(name, selectSpace(flags));
  if (flags.json === true) json({ name });
  else data(`the signals of ${name} are deleted`);
  return EXIT.done;
}
