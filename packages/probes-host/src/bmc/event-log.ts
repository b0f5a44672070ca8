// core: pure
import type { RebootCause } from "@ringrift/protocol/internal";

/** The sensor type and event, as ipmitool prints them. The most conclusive cause comes first. */
const causes: readonly (readonly [RebootCause["type"], RegExp])[] = [
  ["thermal_trip", /^(?:Processor|Chip ?Set)\b.*\| Thermal Trip/i],
  ["memory_error", /^Memory\b.*\| Uncorrectable ECC/],
  ["bus_error", /^Critical Interrupt\b.*\| (?:PCI SERR|Bus Uncorrectable|Bus Fatal|Fatal NMI)/],
  ["processor_error", /^Processor\b.*\| (?:IERR|Uncorrectable machine check)/],
  ["kernel_panic", /^OS (?:Critical )?Stop\b.*\| Run-time critical stop/],
  ["watchdog", /^Watchdog ?2\b.*\| (?:Hard reset|Power down|Power cycle)/],
  ["power_loss", /^Power Unit\b.*\| (?:AC lost|Failure detected)/],
  ["power_supply", /^Power Supply\b.*\| (?:Power Supply AC lost|AC lost|Failure detected)/],
];

/** The records of `ipmitool sel list`, oldest first. Each includes its ID and time, so a reused ID is a new record. */
export function parseRecords(output: string): readonly string[] {
  return output
    .split("\n")
    .filter((line) => /^ *[0-9a-f]{1,4} \|/.test(line))
    .map((line) =>
      line
        .trim()
        .replace(/ *\| */g, " | ")
        .slice(0, 200),
    );
}

/** Parses `ipmitool sel info`. `revision` changes whenever a record is added or deleted. */
export function parseLogInfo(output: string): { readonly count: number; readonly revision: string } | null {
  const count = /^Entries *: *(\d+)/m.exec(output)?.[1];
  const times = output.match(/^Last (?:Add|Del) Time.*/gm) ?? [];
  return count === undefined ? null : { count: Number(count), revision: [count, ...times].join() };
}

/** @param seen The last records of the previous read. If none is left, the log was cleared or has wrapped. */
export function newRecords(records: readonly string[], seen: readonly string[]): readonly string[] {
  const firstSeen = records.findIndex((record) => seen.includes(record));
  return records.slice(firstSeen + 1).filter((record) => !seen.includes(record));
}

/** The most conclusive cause of a reboot among the records, and of equal ones the first. */
export function findCause(records: readonly string[]): Omit<RebootCause, "bootId"> | null {
  const events = records
    .filter((record) => !/\| Deasserted\b/.test(record))
    .map((record) => ({ record, text: record.split(" | ").slice(3).join(" | ") }));
  for (const [type, pattern] of causes) {
    const event = events.find(({ text }) => pattern.test(text));
    if (event !== undefined) return { type, record: event.record };
  }
  return null;
}
