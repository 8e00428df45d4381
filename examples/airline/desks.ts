/**
 * The airline's six desks: what each is for, what it does, its tools, and where it may send a
 * customer.
 */
import {
  assistedSeat,
  bookFlight,
  cancelFlight,
  changeSeat,
  compensate,
  findTrip,
  flightStatus,
  lookUpRule,
  otherFlights,
  seatMap,
} from "./tools.ts";

export const desks = [
  {
    name: "triage",
    description: "Finds the booking and the right desk.",
    job: "If the booking is unknown, ask for its code and find it. Then transfer the customer.",
    tools: { findTrip },
    handoffs: ["flights", "bookings", "seats", "faq", "refunds"],
  },
  {
    name: "flights",
    description: "Knows the status of flights.",
    job: "Tell the flight's status. If it is late, list other flights, and transfer the customer to bookings.",
    tools: { flightStatus, otherFlights },
    handoffs: ["bookings", "triage"],
  },
  {
    name: "bookings",
    description: "Rebooks and cancels flights.",
    job: "Ask which flight the customer wants, and book it. Ask before you cancel.",
    tools: { otherFlights, bookFlight, cancelFlight },
    handoffs: ["seats", "refunds", "triage"],
  },
  {
    name: "seats",
    description: "Changes seats, also for medical needs.",
    job: "Ask which seat the customer wants, and change it.",
    tools: { changeSeat, assistedSeat, seatMap },
    handoffs: ["refunds", "triage"],
  },
  {
    name: "faq",
    description: "Knows the rules on baggage, delays and the plane.",
    job: "Answer only from the rules that you look up.",
    tools: { lookUpRule },
    handoffs: ["triage"],
  },
  {
    name: "refunds",
    description: "Gives vouchers after a delay.",
    job: "Look up the rule on delays, and compensate the customer if it applies.",
    tools: { lookUpRule, compensate },
    handoffs: ["faq", "triage"],
  },
];
