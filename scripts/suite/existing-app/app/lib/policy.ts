// biome-ignore lint/style/noEnum: applications have enums, and Triad must load them
enum Method {
  Card = "card",
  Voucher = "voucher",
  Cash = "cash",
}

export const method: Method = Method.Card;
