// core: pure
import {
  priceFormat,
  readPrice,
  readSpan,
  type UsageGrouping,
  usageGroupings,
} from "@ringrift/protocol/internal";

interface Selection {
  readonly since: string;
  readonly seconds: number;
  readonly by: UsageGrouping;
  readonly price: number | null;
  /** Invalid parameters, which were replaced with their defaults. */
  readonly problems: readonly string[];
}

const daySeconds = 86_400;

/** Parses the Usage page's URL parameters. */
export function readSelection(query: Readonly<Record<string, string>>): Selection {
  const { since = "7d", by = "job", price = "" } = query;
  const seconds = readSpan(since);
  const grouping = usageGroupings.find((each) => each === by);
  const amount = readPrice(price);
  return {
    since: seconds === null ? "7d" : since,
    seconds: Math.min(seconds ?? 7 * daySeconds, 400 * daySeconds),
    by: grouping ?? "job",
    price: amount,
    problems: [
      ...(seconds === null ? [`Invalid period "${since}": expected a duration such as 14d.`] : []),
      ...(grouping === undefined ? [`Invalid grouping "${by}": expected job, user, node or fault.`] : []),
      ...(amount === null && price !== "" ? [`Invalid price "${price}": expected ${priceFormat}.`] : []),
    ],
  };
}
