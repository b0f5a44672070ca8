// core: pure

/** How a value is kept as a whole number of one or two bytes. The highest number stands for unknown. */
export interface Column {
  readonly bytes: 1 | 2;
  readonly encode: (value: number) => number;
  readonly decode: (stored: number) => number;
}

/** Some rows of a table, oldest first. */
export interface Rows {
  readonly at: number[];
  column(index: number): (number | null)[];
}

export const hourSeconds = 3600;
const rowsAtOnce = 32;
/** A row begins with the lowest bytes of its time. They are enough, since all rows are within an hour of the newest. */
const timeBytes = 2;
const timeRange = 0x10000;
/** Where the clock went back by more, the rows before it would lie in the future. */
const maxBackSeconds = 60;

/**
 * The runs of one check in the last hour, a row for each. Times are whole seconds since 1970, and they only go up:
 * so there are 3,600 rows at most.
 */
export class HourTable {
  #columns: readonly Column[];
  #rowBytes: number;
  #bytes = new Uint8Array(0);
  #rows = 0;
  #newestAt = 0;

  constructor(columns: readonly Column[]) {
    this.#columns = columns;
    this.#rowBytes = timeBytes + bytesOf(columns);
  }

  /** @param values one for each column; null and not a number are unknown */
  add(seconds: number, values: readonly (number | null)[]): void {
    const wanted = Math.floor(seconds);
    if (wanted < this.#newestAt - maxBackSeconds) this.#rows = 0;
    const at = this.#rows === 0 ? wanted : Math.max(wanted, this.#newestAt + 1);
    // More than a run a second, or a clock that went back a little.
    if (at > wanted + 1) return;
    this.#makeRoom(at);
    let place = this.#rows * this.#rowBytes;
    this.#write(place, timeBytes, at % timeRange);
    place += timeBytes;
    for (const [index, column] of this.#columns.entries()) {
      this.#write(place, column.bytes, stored(column, values[index] ?? Number.NaN));
      place += column.bytes;
    }
    this.#rows += 1;
    this.#newestAt = at;
  }

  /** The rows that are later than `seconds`. Read them before the table changes. */
  after(seconds: number): Rows {
    const first = this.#firstAfter(seconds);
    const rows = Array.from({ length: this.#rows - first }, (_, index) => first + index);
    return {
      at: rows.map((row) => this.#timeOf(row)),
      column: (index) => {
        const column = this.#columns[index];
        if (column === undefined) return rows.map(() => null);
        const place = timeBytes + bytesOf(this.#columns.slice(0, index));
        return rows.map((row) => this.#value(column, row * this.#rowBytes + place));
      },
    };
  }

  /** The first value of the newest row, if that is later than `seconds`. */
  newest(seconds: number): number | null {
    const [column] = this.#columns;
    if (column === undefined || this.#rows === 0 || this.#newestAt <= seconds) return null;
    return this.#value(column, (this.#rows - 1) * this.#rowBytes + timeBytes);
  }

  /** The same rows with other columns. `from` names the column of this table that each one takes over; -1 for none. */
  withColumns(columns: readonly Column[], from: readonly number[]): HourTable {
    const table = new HourTable(columns);
    const rows = this.after(0);
    const values = from.map(rows.column);
    for (const [row, at] of rows.at.entries())
      table.add(
        at,
        values.map((column) => column[row] ?? null),
      );
    return table;
  }

  #makeRoom(at: number): void {
    const old = this.#firstAfter(at - hourSeconds);
    if (old > 0) this.#bytes.copyWithin(0, old * this.#rowBytes, this.#rows * this.#rowBytes);
    this.#rows -= old;
    if (this.#rows * this.#rowBytes < this.#bytes.length) return;
    const larger = new Uint8Array((this.#rows + rowsAtOnce) * this.#rowBytes);
    larger.set(this.#bytes);
    this.#bytes = larger;
  }

  #firstAfter(seconds: number): number {
    let row = 0;
    while (row < this.#rows && this.#timeOf(row) <= seconds) row += 1;
    return row;
  }

  #timeOf(row: number): number {
    return this.#newestAt - ((this.#newestAt - this.#read(row * this.#rowBytes, timeBytes)) % timeRange);
  }

  #value(column: Column, place: number): number | null {
    const value = this.#read(place, column.bytes);
    return value === unknownOf(column) ? null : column.decode(value);
  }

  #read(place: number, bytes: number): number {
    return (this.#bytes[place] ?? 0) + (bytes === 2 ? (this.#bytes[place + 1] ?? 0) << 8 : 0);
  }

  #write(place: number, bytes: number, value: number): void {
    this.#bytes[place] = value;
    if (bytes === 2) this.#bytes[place + 1] = value >> 8;
  }
}

function bytesOf(columns: readonly Column[]): number {
  return columns.reduce((sum, { bytes }) => sum + bytes, 0);
}

function unknownOf({ bytes }: Column): number {
  return bytes === 1 ? 0xff : 0xffff;
}

function stored(column: Column, value: number): number {
  if (!Number.isFinite(value)) return unknownOf(column);
  return Math.min(unknownOf(column) - 1, Math.round(column.encode(Math.max(0, value))));
}
