import type { JSX } from "preact";

/** The server's warning that a response lacks part of the history. */
export function Incomplete({
  of,
}: {
  of: { readonly incomplete?: string | undefined } | null;
}): JSX.Element | null {
  return of?.incomplete ? (
    <p class="say" role="status">
      {of.incomplete}
    </p>
  ) : null;
}
