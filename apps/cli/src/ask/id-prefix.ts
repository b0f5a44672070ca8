// core: pure
import { RingRiftError } from "@ringrift/protocol";

/**
 * The one row whose id begins so; people type no more of an id than they need.
 *
 * @param what The things that have these ids, such as `open alert`.
 * @param listing The command that lists them.
 * @throws RingRiftError `ID_UNKNOWN` or `ID_AMBIGUOUS`
 */
export function findById<Row extends { readonly id: string }>(
  rows: readonly Row[],
  typed: string,
  what: string,
  listing: string,
): Row {
  const start = typed.trim().toLowerCase();
  const found = start === "" ? [] : rows.filter(({ id }) => id.startsWith(start));
  const [row, ...others] = found;
  const exact = found.find(({ id }) => id === start);
  if (exact !== undefined) return exact;
  if (row === undefined)
    throw new RingRiftError(`No ${what} matches ${typed}.`, {
      code: "ID_UNKNOWN",
      nextStep: `List them with: ${listing}`,
    });
  if (others.length === 0) return row;
  const ids = found.slice(0, 5).map(({ id }) => id);
  throw new RingRiftError(`Ambiguous prefix ${typed} matches ${found.length} IDs: ${ids.join(", ")}.`, {
    code: "ID_AMBIGUOUS",
    nextStep: "Use a longer prefix.",
  });
}
