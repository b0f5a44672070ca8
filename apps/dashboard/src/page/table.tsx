// biome-ignore-all lint/a11y/noRedundantRoles: on a phone the rows are blocks, in which screen readers lose the table.
// biome-ignore-all lint/a11y/noInteractiveElementToNoninteractiveRole: the same.
import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import { setQuery, type View, view } from "./address.ts";
import { textMatcher } from "./search-text.ts";
import { count } from "./words.ts";

export interface Column<Row> {
  readonly name: string;
  /** By which it is sorted and searched. A column with null in every row is left out. */
  value(row: Row): string | number | null;
  /** The value, unless given. */
  show?(row: Row): ComponentChildren;
  /** People can choose one of its values. */
  readonly choice?: boolean;
  readonly optionText?: Filter<Row>["optionText"];
  /** It may take several lines. */
  readonly isText?: boolean;
}

/** A drop-down list that keeps the rows with the chosen value. */
export interface Filter<Row> {
  readonly name: string;
  values(row: Row): readonly string[];
  /** Offered even if no row has them. */
  readonly options?: readonly string[];
  /** The label of a value in the list. The address keeps the value. */
  readonly optionText?: ((value: string) => string) | undefined;
}

const rowsAtOnce = 200;
const order = new Intl.Collator("en", { numeric: true });

/** A table that sorts, filters and searches; the address holds how. */
export function Table<Row>(props: {
  label: string;
  columns: readonly Column<Row>[];
  rows: readonly Row[];
  keyOf: (row: Row) => string;
  /** What it means that there are none. */
  empty: string;
  /** A short one beside others: without search and choices. */
  isPart?: boolean;
  /** Rows shown at first. */
  pageSize?: number;
  /** In addition to those of the columns. */
  filters?: readonly Filter<Row>[];
  /** Receives all matching rows, including those that are not shown yet. */
  toolbar?: (rows: readonly Row[]) => ComponentChildren;
}): JSX.Element {
  const { label, rows } = props;
  const columns = props.columns.filter(
    (column) => column.choice || rows.length === 0 || rows.some((row) => column.value(row) !== null),
  );
  const query: View["query"] = props.isPart ? {} : view.value.query;
  const [shown, setShown] = useState(props.pageSize ?? rowsAtOnce);
  const filters = columns
    .filter((column) => column.choice)
    .map(
      ({ name, value, optionText }): Filter<Row> => ({
        name,
        optionText,
        values: (row) => [String(value(row) ?? "unknown")],
      }),
    )
    .concat(props.filters ?? []);
  const found = sorted(filtered(rows, columns, filters, query), columns, query.sort ?? "");
  return (
    <>
      {!props.isPart && (
        <div class="head filters">
          <input
            type="search"
            aria-label={`Search ${label}`}
            placeholder={`Search ${label}`}
            value={query.q ?? ""}
            onInput={(event) => setQuery({ q: event.currentTarget.value })}
          />
          {filters.map((filter) => (
            <Choice key={filter.name} filter={filter} rows={rows} />
          ))}
          <span class="dim" role="status">
            {found.length === rows.length
              ? count(rows.length)
              : `${count(found.length)} of ${count(rows.length)}`}
          </span>
        </div>
      )}
      {rows.length > 0 && props.toolbar?.(found)}
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: who has no mouse scrolls it with the arrow keys. */}
      <section class="scroll" tabIndex={0} aria-label={`Table of ${label}`}>
        <table role="table">
          <thead>
            <tr>
              {columns.map(({ name }) =>
                props.isPart ? <th key={name}>{name}</th> : <Heading key={name} name={name} />,
              )}
            </tr>
          </thead>
          <tbody>
            {found.slice(0, shown).map((row) => (
              <tr key={props.keyOf(row)} role="row">
                {columns.map((column) => (
                  <td
                    key={column.name}
                    role="cell"
                    data-name={column.name}
                    class={column.isText ? "text" : ""}
                  >
                    {column.show === undefined ? (column.value(row) ?? "unknown") : column.show(row)}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
        {found.length === 0 && <p class="dim">{rows.length === 0 ? props.empty : "No matching results."}</p>}
      </section>
      {found.length > shown && (
        <button type="button" onClick={() => setShown(shown + rowsAtOnce)}>
          Show {count(Math.min(rowsAtOnce, found.length - shown))} more
        </button>
      )}
    </>
  );
}

function Heading({ name }: { name: string }): JSX.Element {
  const { sort = "" } = view.value.query;
  const direction = sort === name ? "ascending" : sort === `-${name}` ? "descending" : "none";
  const next = direction === "ascending" ? `-${name}` : direction === "descending" ? "" : name;
  return (
    <th aria-sort={direction}>
      <button type="button" onClick={() => setQuery({ sort: next })}>
        {name}
        <span aria-hidden="true">{direction === "none" ? "" : direction === "ascending" ? " ↑" : " ↓"}</span>
      </button>
    </th>
  );
}

function Choice<Row>({ filter, rows }: { filter: Filter<Row>; rows: readonly Row[] }): JSX.Element {
  const key = queryKey(filter);
  const values = filter.options ?? [...new Set(rows.flatMap(filter.values))].sort(order.compare);
  const chosen = view.value.query[key] ?? "";
  return (
    <select
      aria-label={filter.name}
      value={chosen}
      onChange={(event) => setQuery({ [key]: event.currentTarget.value })}
    >
      <option value="">{filter.name}: all</option>
      {(values.includes(chosen) || chosen === "" ? values : [chosen, ...values]).map((value) => (
        <option key={value} value={value}>
          {filter.optionText?.(value) ?? value}
        </option>
      ))}
    </select>
  );
}

function queryKey({ name }: { readonly name: string }): string {
  return name.toLowerCase();
}

function filtered<Row>(
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  filters: readonly Filter<Row>[],
  query: View["query"],
): readonly Row[] {
  const { q = "" } = query;
  const matches = textMatcher(q);
  const chosen = filters.filter((filter) => (query[queryKey(filter)] ?? "") !== "");
  if (q === "" && chosen.length === 0) return rows;
  return rows.filter((row) => {
    if (chosen.some((filter) => !filter.values(row).includes(query[queryKey(filter)] ?? ""))) return false;
    return matches(columns.map((column) => column.value(row) ?? "").join(" "));
  });
}

/** What is not known comes last, whichever way. */
function sorted<Row>(rows: readonly Row[], columns: readonly Column<Row>[], sort: string): readonly Row[] {
  const column = columns.find(({ name }) => name === sort.replace(/^-/, ""));
  if (column === undefined) return rows;
  const sign = sort.startsWith("-") ? -1 : 1;
  const keys = new Map(rows.map((row) => [row, column.value(row)]));
  return [...rows].sort((a, b) => {
    const first = keys.get(a) ?? null;
    const second = keys.get(b) ?? null;
    if (first === null || second === null) return Number(first === null) - Number(second === null);
    if (typeof first === "number" && typeof second === "number") return sign * (first - second);
    return sign * order.compare(String(first), String(second));
  });
}
