import { createServer, type RequestListener, type Server } from "node:http";

/**
 * An HTTP server that never closes an idle connection. On a busy machine, a client may use one just
 * as the server closes it, which would be a fault that the test has not planned.
 */
export const createTestServer = (listener: RequestListener): Server =>
  createServer({ keepAliveTimeout: 0 }, listener);
