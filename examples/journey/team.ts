/**
 * Books a journey: a flight, a hotel and a car. A person approves the price. Unless all of it
 * works, nothing stays booked.
 */
import { defineAgent, defineTeam, type StepResult, type TeamDefinition, type Turn } from "triad";
import { z } from "zod";

const TRAVEL_URL = process.env["TRAVEL_URL"] ?? "http://127.0.0.1:8083";
const prompt = { template: "{{input:text:required}}", version: 1 };
const booking = z.object({ id: z.string(), usd: z.number() });
type Booking = z.infer<typeof booking>;

async function send(
  method: "POST" | "DELETE",
  path: string,
  { key, signal }: { readonly key: string; readonly signal: AbortSignal },
  body: object = {},
): Promise<unknown> {
  const headers = { "content-type": "application/json", "idempotency-key": key };
  const response = await fetch(`${TRAVEL_URL}/${path}`, {
    method,
    headers,
    body: JSON.stringify(body),
    signal,
  });
  if (!response.ok) throw new Error(`${method} /${path}: the answer has status ${response.status}`);
  return response.json();
}

/** Books something. If the journey fails or is cancelled, the booking is given back. */
const book = (turn: Turn, what: string, order: object): Promise<Booking> =>
  turn.effect(
    what,
    order,
    async (key) => booking.parse(await send("POST", what, { key, signal: turn.signal }, order)),
    {
      id: what,
      undo: ({ id }: Booking, key) => send("DELETE", `${what}/${id}`, { key, signal: turn.signal }),
    },
  );

const seller = (name: "flights" | "hotels") =>
  defineAgent({
    name,
    prompt,
    capabilities: { [name]: 0.9 },
    step: async (turn): Promise<StepResult> =>
      turn.finish({ output: await book(turn, name, { to: turn.input }) }),
  });

const planner = defineAgent({
  name: "planner",
  prompt,
  capabilities: { journeys: 0.9 },
  async step(turn): Promise<StepResult> {
    const to = turn.input;
    const [flight, hotel, car] = await Promise.all([
      turn.call("flights", { id: "flight", input: to, schema: booking }),
      turn.call("hotels", { id: "hotel", input: to, schema: booking }),
      book(turn, "cars", { to }),
    ]);
    const usd = flight.output.usd + hotel.output.usd + car.usd;
    const answer = await turn.ask(`Pay ${usd} USD for the journey to ${to}?`, {
      choices: ["yes", "no"],
    });
    // An error, because a task that completes keeps its bookings.
    if (answer === "no") throw new Error("the traveller did not approve the price");
    const payment = await book(turn, "payments", { to, usd });
    return turn.finish({
      output: {
        flight: flight.output.id,
        hotel: hotel.output.id,
        car: car.id,
        payment: payment.id,
      },
    });
  },
});

const team: TeamDefinition = defineTeam({
  name: "journey",
  agents: [planner, seller("flights"), seller("hotels")],
});
export default team;
