// core: pure
import { readNumber } from "./scalar.ts";

const maxPrice = 1_000_000;

/** Describes the input of {@link readPrice}, for messages. */
export const priceFormat: string = `a number from 0 to ${maxPrice} without a currency symbol, such as 2.50`;

/** Parses a price per GPU-hour; null if it is invalid. */
export function readPrice(text: string): number | null {
  const price = readNumber(text);
  return price !== null && price >= 0 && price <= maxPrice ? price : null;
}
