/** Five real clients, each of which sends one payment to the simulated bank. */
import axios from "axios";
import got from "got";
import ky from "ky";
import Stripe from "stripe";
import type { HttpBank } from "./http-bank.ts";

interface Order {
  /** Without it, Stripe's client makes one up. */
  readonly key?: string;
  /** How often a client that can retry does so by itself. Default: 0. */
  readonly retries?: number;
}

type Client = (bank: HttpBank, order: Order) => Promise<unknown>;

const getTimeout = ({ fault }: HttpBank): number => (fault === "silence" ? 200 : 60_000);
const getHeaders = (key?: string): Record<string, string> =>
  key === undefined ? {} : { "Idempotency-Key": key };

export const CLIENTS: Readonly<Record<string, Client>> = {
  async stripe(bank, { key, retries = 0 }) {
    const stripe = new Stripe("sk_test_simulated", {
      protocol: "http",
      host: "127.0.0.1",
      port: bank.port,
      timeout: getTimeout(bank),
      maxNetworkRetries: retries,
      telemetry: false,
    });
    const options = key === undefined ? undefined : { idempotencyKey: key };
    return (await stripe.refunds.create({ charge: "ch_7" }, options)).id;
  },
  ky(bank, { key, retries = 0 }) {
    const retry = { limit: retries, methods: ["post"], backoffLimit: 1 };
    return ky.post(bank.url, { headers: getHeaders(key), timeout: getTimeout(bank), retry }).json();
  },
  got(bank, { key, retries = 0 }) {
    const retry = { limit: retries, methods: ["POST" as const], backoffLimit: 1, noise: 0 };
    const timeout = { response: getTimeout(bank) };
    return got.post(bank.url, { headers: getHeaders(key), timeout, retry }).json();
  },
  async axios(bank, { key }) {
    const options = { headers: getHeaders(key), timeout: getTimeout(bank) };
    return (await axios.post(bank.url, {}, { ...options, proxy: false })).data;
  },
  async fetch(bank, { key }) {
    const signal = AbortSignal.timeout(getTimeout(bank));
    const response = await fetch(bank.url, { method: "POST", headers: getHeaders(key), signal });
    if (!response.ok) throw new Error(String(response.status));
    return response.json();
  },
};
