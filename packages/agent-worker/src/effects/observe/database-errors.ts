/**
 * Recognizes the errors of a database that restarts or is overloaded. Only reads are retried after
 * them, so a wrong guess costs time, but never repeats a write.
 */
import { isErrorCode } from "@triad/protocol";
import { mayHaveHappened, neverArrived } from "../errors/unknown-outcome.ts";

/**
 * The transient classes of SQLSTATE: connection exception (08), transaction rollback (40),
 * insufficient resources (53), and PostgreSQL's shutdown and start-up (57P).
 */
const TRANSIENT_SQL_STATE = /^(?:08[0PS]0\d|40[0P]0\d|53\d00|57P0\d)$/;
/** A client that reconnects by itself hides the socket's error behind its own class or code. */
const CONNECTION_PROBLEM = /connection|timeout|offline|retries/i;
/** These errors have no class or code of their own. Knex puts the query in front of a message. */
const OUTAGE_MESSAGES = [
  // pg
  /(?:^| - )Connection terminated(?: unexpectedly| due to connection timeout)?$/,
  /(?:^| - )Client has encountered a connection error and is not queryable$/,
  /(?:^| - )(?:timeout exceeded when trying to connect|timeout expired|Query read timeout)$/,
  // Prisma and its driver adapters
  /^(?:DatabaseNotReachable|ConnectionClosed|SocketTimeout)$/,
  /Unable to start a transaction in the given time\.$/,
  // ioredis, and Redis itself
  /^(?:Command timed out$|Stream isn't writeable |LOADING )/,
];
/** Bounds the search, because an error may carry a whole request or response. */
const OBJECTS_MAX = 200;

/** Also searches the nested errors, because an ORM wraps the error of its driver. */
export const isDatabaseOutage = (thrown: unknown): boolean => listErrors(thrown).some(isOutage);

function isOutage(error: Error): boolean {
  // Prisma's adapters replace the driver's error by a `cause` that has its code.
  const { code, cause, sqlState = cause?.originalCode ?? code, syscall } = Object(error);
  // A wrong host name or certificate is permanent, whatever the client calls it.
  const isOfClient =
    CONNECTION_PROBLEM.test(`${error.constructor.name} ${code}`) && !neverArrived(error);
  return (
    isOfClient ||
    mayHaveHappened(error) ||
    // The file of a Unix socket is missing while its server is down.
    syscall === "connect" ||
    (typeof sqlState === "string" && TRANSIENT_SQL_STATE.test(sqlState)) ||
    OUTAGE_MESSAGES.some((message) => message.test(error.message))
  );
}

/**
 * The error, and all errors that it holds, directly or in arrays and plain objects: for example in
 * `cause`, Sequelize's `original` or Prisma's `meta`. Triad's own errors are left out.
 */
function listErrors(thrown: unknown): readonly Error[] {
  if (!(thrown instanceof Error)) return [];
  const errors: Error[] = [];
  // A set's iterator also visits what is added meanwhile, and visits nothing twice.
  const found = new Set<object>([thrown]);
  for (const holder of found) {
    if (holder instanceof Error) {
      if (isErrorCode(Object(holder).code)) continue;
      errors.push(holder);
    }
    // The descriptors include `cause`, which is not enumerable, and call no getter.
    for (const { value } of Object.values(Object.getOwnPropertyDescriptors(holder)))
      if (found.size < OBJECTS_MAX && mayHoldErrors(value)) found.add(value);
  }
  return errors;
}

const mayHoldErrors = (value: unknown): boolean =>
  value instanceof Error || Array.isArray(value) || value?.constructor === Object;
