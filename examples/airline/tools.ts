/**
 * The airline's tools. All data is made up. The customer's booking is kept in the facts of the
 * conversation.
 */
import { defineTool } from "triad";
import { z } from "zod";

const BOOKINGS = new Map([
  ["ROME42", { flight: "TR100", seat: "22A" }],
  ["LATE77", { flight: "TR210", seat: "18C" }],
]);
const FLIGHTS = new Map([
  ["TR100", { status: "Oslo to Rome, on time", instead: [] }],
  ["TR210", { status: "Lisbon to Boston, five hours late", instead: ["TR215", "TR219"] }],
  ["TR215", { status: "Lisbon to Boston, tomorrow at 09:10", instead: ["TR219"] }],
  ["TR219", { status: "Lisbon to Boston, tomorrow at 14:40", instead: ["TR215"] }],
]);
const RULES = {
  baggage: "One bag of 23 kg is free.",
  delays: "After three hours of delay, we give vouchers of up to 300 euros for a hotel and meals.",
  plane: "The plane has 25 rows with the seats A to F. Wi-Fi is free.",
};

/** The model reads these errors, and can ask the customer or correct its call. */
function bookedFlight(facts: Readonly<Record<string, unknown>>): string {
  if (typeof facts["flight"] !== "string")
    throw new Error("No flight is booked. Triage finds a booking by its code.");
  return facts["flight"];
}
const othersOf = (flight: string): readonly string[] => FLIGHTS.get(flight)?.instead ?? [];
const statusOf = (flight: string): string =>
  `${flight}: ${FLIGHTS.get(flight)?.status ?? "there is no such flight"}.`;

export const findTrip = defineTool({
  description: "Finds a booking by its code.",
  inputSchema: z.object({ booking: z.string() }),
  execute({ booking }, { facts }) {
    const trip = BOOKINGS.get(booking);
    if (trip === undefined) throw new Error(`There is no booking ${booking}.`);
    Object.assign(facts, { booking, ...trip });
    return trip;
  },
});

export const flightStatus = defineTool({
  description: "Tells the status of a flight.",
  inputSchema: z.object({ flight: z.string() }),
  execute: ({ flight }) => statusOf(flight),
});

export const otherFlights = defineTool({
  description: "Lists the flights that can replace the booked one.",
  inputSchema: z.object({}),
  execute: (_input, { facts }) => othersOf(bookedFlight(facts)).map(statusOf),
});

export const bookFlight = defineTool({
  description: "Moves the booking to another flight.",
  inputSchema: z.object({ flight: z.string() }),
  execute({ flight }, { facts }) {
    if (!othersOf(bookedFlight(facts)).includes(flight))
      throw new Error(`${flight} can't replace the booked flight.`);
    Object.assign(facts, { flight, seat: "9D" });
    return `Booked ${flight}, seat 9D.`;
  },
});

export const cancelFlight = defineTool({
  description: "Cancels the booked flight.",
  inputSchema: z.object({}),
  execute(_input, { facts }) {
    const flight = bookedFlight(facts);
    delete facts["flight"];
    delete facts["seat"];
    return `Cancelled ${flight}.`;
  },
});

export const changeSeat = defineTool({
  description: "Changes the seat.",
  inputSchema: z.object({ seat: z.string().regex(/^(?:[1-9]|1\d|2[0-5])[A-F]$/) }),
  execute({ seat }, { facts }) {
    const flight = bookedFlight(facts);
    facts["seat"] = seat;
    return `Seat ${seat} on ${flight}.`;
  },
});

export const assistedSeat = defineTool({
  description: "Gives a seat in the first row for a medical need.",
  inputSchema: z.object({ need: z.string() }),
  execute({ need }, { facts }) {
    const flight = bookedFlight(facts);
    Object.assign(facts, { seat: "1C", need });
    return `Seat 1C on ${flight}.`;
  },
});

export const seatMap = defineTool({
  description: "Lists the free seats.",
  inputSchema: z.object({}),
  execute: () => ["3A", "14F", "20B"],
});

export const lookUpRule = defineTool({
  description: "Looks up one of the airline's rules.",
  inputSchema: z.object({ topic: z.enum(["baggage", "delays", "plane"]) }),
  execute: ({ topic }) => RULES[topic],
});

export const compensate = defineTool({
  description: "Gives vouchers for a hotel and meals.",
  inputSchema: z.object({ reason: z.string(), euros: z.number().positive().max(300) }),
  needsApproval: true,
  execute({ euros }, { facts }) {
    const flight = bookedFlight(facts);
    facts["voucherEuros"] = euros;
    return `Vouchers of ${euros} euros for ${flight}.`;
  },
});
