// Requests that must not compile. The compiler reports each "@ts-expect-error" that finds no error in
// the next line.
import type { components } from "./contract.js";

type Schemas = components["schemas"];

export const sale: Schemas["SaleRequest"] = {
  order_no: "S-1",
  card_no: "1",
  amount: 100,
  // @ts-expect-error
  operater: "W",
};
// @ts-expect-error
export const sale_without_number: Schemas["SaleRequest"] = { card_no: "1", amount: 100 };
export const lines: Schemas["SaleRequest"] = {
  order_no: "S-1",
  card_no: "1",
  // @ts-expect-error
  lines: [{ sku: "TEA-1", quantity: 1000, amount: 100 }],
};
export const quote: Schemas["QuoteRequest"] = {
  card_no: "1",
  // @ts-expect-error
  ammount: 100,
};
export const card: Schemas["OpenCardRequest"] = {
  card_no: "1",
  // @ts-expect-error
  type: "vip",
};
export const top_up: Schemas["TopUpRequest"] = {
  order_no: "T-1",
  card_no: "1",
  paid: 100,
  // @ts-expect-error
  tender: "check",
};
export const refund: Schemas["RefundRequest"] = {
  order_no: "R-1",
  // @ts-expect-error
  of: { store: "0107", orderno: "S-1" },
};
export const search: Schemas["SearchRequest"] = {
  // @ts-expect-error
  phone_last: "5678",
};
export const close: Schemas["CloseDayRequest"] = {
  // @ts-expect-error
  pos: { total: 1 },
};
