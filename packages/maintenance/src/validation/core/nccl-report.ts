interface NcclRow {
  readonly sizeBytes: number;
  /** Of the out-of-place operation. */
  readonly busBytesPerSecond: number;
  readonly isChecked: boolean;
  readonly hasWrongValues: boolean;
}

export interface NcclReport {
  /** The number of ranks on each host. */
  readonly ranksByHost: readonly number[];
  /** The row with the largest message size. The printed average covers all sizes, and is useless for comparisons. */
  readonly largest: NcclRow | null;
  /** The footer is present, and every row is readable. */
  readonly isComplete: boolean;
  readonly hasWrongValues: boolean;
  /** The average is too far below NCCL_TESTS_MIN_BW. */
  readonly isTooSlow: boolean;
  /** NCCL_TESTS_MIN_BW was set. */
  readonly hasMinimum: boolean;
  /** Of the NCCL library, such as 2.26.2. */
  readonly version: string | null;
}

/** A row is printed in pieces, so a log line can land in the middle of it. */
const logLine =
  /(?:\[[\d :.-]{1,40}\] )?(?<!\S)\S{1,300}:\d+:\d+ \[\d+\] (?:\S{1,200} )?NCCL (?:INFO|WARN|TRACE).*\n?/g;
/** The last cell before a log line is joined to its hostname. */
const joinedCell = /^(?:N\/A|\d+(?:e[+-]\d+)?(?=[a-z])|float|sum|-1)/i;

/** Parses the output of nccl-tests' `all_reduce_perf`. */
export function parseNcclReport(output: string): NcclReport {
  const text = output
    .replaceAll("\r", "")
    .replace(logLine, (line: string, at: number, all: string) =>
      all[at - 1] === " " ? `${joinedCell.exec(line)?.[0] ?? ""} ` : "",
    );
  const lines = text.split("\n").map((line) => line.trim().split(/\s+/));
  const header = lines.find(([mark, first]) => mark === "#" && first === "size")?.slice(1) ?? [];
  const rows = lines
    .filter((cells) => cells.length > 2 && cells.slice(0, 2).every((cell) => /^\d{1,15}$/.test(cell)))
    .map((cells) => rowOf(header, cells));
  const hosts = lines
    .filter(([mark, first]) => mark === "#" && first === "Rank")
    .map((cells) => cells[cells.indexOf("on") + 1]);
  const outOfBounds = /Out of bounds values *: *(\d+) (?:OK|FAILED)/.exec(text)?.[1];
  return {
    ranksByHost: [...Map.groupBy(hosts, (host) => host).values()].map(({ length }) => length),
    largest: rows.reduce((most, row) => ((row?.sizeBytes ?? 0) > (most?.sizeBytes ?? 0) ? row : most), null),
    isComplete: outOfBounds !== undefined && !rows.includes(null),
    hasWrongValues: Number(outOfBounds) > 0 || rows.some((row) => row?.hasWrongValues),
    isTooSlow: /Avg bus bandwidth *: *\S+ FAILED/.test(text),
    hasMinimum: /Avg bus bandwidth *: *\S+ (?:OK|FAILED)/.test(text),
    version: versionIn(output),
  };
}

function versionIn(output: string): string | null {
  const match =
    /nccl-library=(\d)(\d\d)(\d\d)\b/.exec(output) ?? /NCCL version (\d+)\.(\d+)\.(\d+)/.exec(output);
  return match?.slice(1).map(Number).join(".") ?? null;
}

function rowOf(header: readonly string[], cells: readonly string[]): NcclRow | null {
  const column = (name: string): number[] =>
    header.flatMap((title, at) => (title === name ? [Number(cells[at])] : []));
  const [gigabytes = Number.NaN] = column("busbw");
  if (cells.length < header.length || !(gigabytes >= 0 && gigabytes < 1e9)) return null;
  return {
    sizeBytes: Number(cells[0]),
    busBytesPerSecond: Math.round(gigabytes * 1e9),
    // Older versions print the largest rounding error, which need not be 0.
    isChecked: [...column("#wrong"), ...column("error")].some(Number.isFinite),
    hasWrongValues: column("#wrong").some((count) => count > 0),
  };
}
