/** Version of the HTTP API, not of the package. Paths begin with its major number. */
export const API_VERSION = "1.0.0";
