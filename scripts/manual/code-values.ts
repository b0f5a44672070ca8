// core: pure

/** A number, its optional unit, and a comment that names the constant: `10 minutes<!--drain-limits#quietSeconds-->`. */
const markedValue = /(?:(\d(?:[\d,.]*\d)?)([ -][A-Za-z]+|%)?)?<!--([\w./-]+#[\w.]+)-->/g;

/** The size of each unit in seconds, bytes or as a ratio. */
const unitSizes: Readonly<Record<string, number>> = {
  ms: 0.001,
  s: 1,
  second: 1,
  minute: 60,
  hour: 3600,
  day: 86_400,
  byte: 1,
  KiB: 2 ** 10,
  MiB: 2 ** 20,
  GiB: 2 ** 30,
  MB: 1e6,
  GB: 1e9,
  "%": 0.01,
};

const nameUnits: Readonly<Record<string, string>> = {
  ms: "ms",
  seconds: "s",
  minutes: "minute",
  hours: "hour",
  days: "day",
  bytes: "byte",
  mib: "MiB",
  percent: "%",
};

/** The `FILE#NAME` of each marker on a page. */
export function constantsIn(markdown: string): string[] {
  return [...markdown.matchAll(markedValue)].map(([, , , constant = ""]) => constant);
}

/**
 * Replaces each marked number with the value of its constant, in the unit that the page uses.
 *
 * @throws Error if a marker does not follow a number, or its unit is unknown
 */
export function withCodeValues(markdown: string, values: ReadonlyMap<string, number>): string {
  return markdown.replace(
    markedValue,
    (_, written: string | undefined, suffix: string = "", constant: string) => {
      const word = suffix.replace(/^[ -]/, "");
      const unit = word.replace(/(?<=[a-z]{3})s$/, "");
      const size = word === "" ? sizeOfName(constant) : unitSizes[unit];
      if (written === undefined || size === undefined)
        throw new Error(`Invalid marker ${constant}: expected a number, with or without a unit, before it.`);
      const value = Number(
        (((values.get(constant) ?? Number.NaN) * sizeOfName(constant)) / size).toPrecision(10),
      );
      // Ports have no thousands separator.
      const useGrouping = !/^\d{4,}/.test(written);
      const isCountable = suffix.startsWith(" ") && /^[a-z]{3,}$/.test(unit);
      const unitText = isCountable ? ` ${unit}${value === 1 ? "" : "s"}` : suffix;
      return `${value.toLocaleString("en-US", { useGrouping })}${unitText}<!--${constant}-->`;
    },
  );
}

/** The unit is in the last name that has one: `timeouts.replyMs`, `delaySeconds.critical` or `graceMsPerMember`. */
function sizeOfName(constant: string): number {
  const lastWords = constant.replace(/.*#/, "").match(/(?:MiB|[A-Z]?[a-z]+|[A-Z]+)(?=\.|$|Per[A-Z])/g) ?? [];
  const unit = lastWords.map((word) => nameUnits[word.toLowerCase()]).findLast(Boolean);
  return unitSizes[unit ?? ""] ?? 1;
}
