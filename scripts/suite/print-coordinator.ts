/** A chat's server loads this first, and then prints which coordinator gets each message. */
import { subscribe } from "node:diagnostics_channel";

subscribe("undici:request:create", (message) => {
  const { method, origin } = Object(message).request;
  if (method === "POST") {
    console.log(String(origin));
  }
});
