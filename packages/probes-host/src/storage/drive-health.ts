// core: pure

import { percent } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise, counted, parseJson, withRemedy } from "@ringrift/protocol/internal";

/** What a drive says of itself; null for what it does not tell. */
export interface DriveHealth {
  /** As its maker named it; empty where it does not tell. */
  readonly serial: string;
  /** False once it expects to fail. */
  readonly passed: boolean | null;
  /** The bits of an NVMe drive. */
  readonly warnings: number;
  /** Percent of the spare blocks that are left, and the least that there should be. */
  readonly spare: number | null;
  readonly leastSpare: number | null;
  /** Percent of the writes for which it was made; over 100 it may go on working. */
  readonly used: number | null;
  /** Data that it could not read or keep, since it was made. */
  readonly errors: number | null;
  /** Blocks that went bad: those that a SAS drive has replaced, or that an ATA drive cannot read now. */
  readonly badBlocks?: { readonly count: number; readonly areReplaced: boolean };
}

/** The warnings of an NVMe drive. A temperature above its limit passes, and is no failure. */
const bits = { spare: 1, unreliable: 4, readOnly: 8, memoryBackup: 16 } as const;
/** Attributes of ATA that count sectors which could not be read. */
const unreadable: ReadonlySet<unknown> = new Set([187, 198]);
/** Some drives count a sector as pending for a while, and then read it well. */
const manyPending = 10;
/** With this code a SAS drive only warns, as of its temperature or its enclosure. It expects no failure. */
const scsiWarning = 0x0b;

type Fields = Readonly<Record<string, unknown>>;

/** Reads the JSON of `smartctl -i -H -A -l error` or of `nvme smart-log`; null where the drive said nothing, as one that sleeps. */
export function parseDriveHealth(text: string): DriveHealth | null {
  const all = fieldsOf(parseJson(text));
  const log = fieldsOf(all.nvme_smart_health_information_log ?? all);
  const { passed, scsi } = fieldsOf(all.smart_status);
  const warning = log.critical_warning;
  // The disk that a RAID controller or a hypervisor makes up says that it is well, whatever its drives do.
  if (fieldsOf(all.smart_support).available === false && passed !== false && warning === undefined)
    return null;
  const health = {
    ...badBlocksOf(all),
    serial: typeof all.serial_number === "string" ? all.serial_number.trim() : "",
    passed: typeof passed === "boolean" ? passed || fieldsOf(scsi).asc === scsiWarning : null,
    warnings: numberOf(warning) ?? numberOf(fieldsOf(warning).value) ?? 0,
    spare: numberOf(log.available_spare ?? log.avail_spare),
    leastSpare: numberOf(log.available_spare_threshold ?? log.spare_thresh),
    used: numberOf(
      log.percentage_used ??
        log.percent_used ??
        fieldsOf(all.endurance_used).current_percent ??
        all.scsi_percentage_used_endurance_indicator,
    ),
    errors: ataErrors(all) ?? scsiErrors(all) ?? numberOf(log.media_errors),
  };
  return health.passed === null && warning === undefined ? null : health;
}

/** The raw values of the ATA attributes that `fits` chooses. Makers use one number for different things, so the name counts too. */
function attributesOf(all: Fields, fits: (id: unknown, name: string | null) => boolean): number[] {
  const { table } = fieldsOf(all.ata_smart_attributes);
  return (Array.isArray(table) ? table : [])
    .map(fieldsOf)
    .filter(({ id, name }) => fits(id, typeof name === "string" ? name : null))
    .map(({ raw }) => {
      // Some drives pack several counters into the value. The text begins with the one that is meant.
      const { value, string } = fieldsOf(raw);
      return numberOf(/^\d+(?!x)/.exec(String(string))?.[0]) ?? numberOf(value) ?? 0;
    });
}

function ataErrors(all: Fields): number | null {
  const counts = attributesOf(all, (id, name) => unreadable.has(id) && (name === null || /unc/i.test(name)));
  return counts.length === 0 ? null : Math.max(...counts);
}

/** Of reads, writes and verifications together. */
function scsiErrors(all: Fields): number | null {
  const counts = Object.values(fieldsOf(all.scsi_error_counter_log)).flatMap(
    (page) => numberOf(fieldsOf(page).total_uncorrected_errors) ?? [],
  );
  return counts.length === 0 ? null : counts.reduce((sum, count) => sum + count);
}

function badBlocksOf(all: Fields): Pick<DriveHealth, "badBlocks"> {
  const grown = numberOf(all.scsi_grown_defect_list);
  if (grown) return { badBlocks: { count: grown, areReplaced: true } };
  const [pending] = attributesOf(all, (_, name) => name === "Current_Pending_Sector");
  return pending ? { badBlocks: { count: pending, areReplaced: false } } : {};
}

/** What is lastingly wrong with the surface or the cells of a drive; null for a few bad blocks, which any drive gets. */
function damageOf({ badBlocks, errors }: DriveHealth): string | null {
  if (badBlocks === undefined) return null;
  const { count, areReplaced } = badBlocks;
  if (!areReplaced) return count >= manyPending ? `is failing: ${counted(count, "unreadable sector")}` : null;
  return errors
    ? `is failing: ${counted(errors, "uncorrectable error")}, ${counted(count, "bad block")}`
    : null;
}

/**
 * What is wrong with a drive, as one fault.
 * @param newErrors How many errors came in the last day.
 */
export function driveFault(name: string, health: DriveHealth, newErrors: number): Fault | null {
  const { passed, warnings, spare, leastSpare, used } = health;
  const has = (bit: number): boolean => (warnings & bit) !== 0;
  const isWorn = used !== null && used >= 100;
  const isShort = has(bits.spare) || (spare !== null && leastSpare !== null && spare < leastSpare);
  // Many drives call themselves unreliable once they are worn out, though all their spare blocks are left. Those of ATA have no warnings.
  const isFailing =
    (has(bits.unreliable) && !isWorn) || has(bits.memoryBackup) || (passed === false && warnings === 0);
  const subject = `drive:${health.serial || name}`;
  const fault = (summary: string, severity: "warning" | "critical" = "warning"): Fault =>
    createFault("drive_failing", subject, `Drive ${name} ${summary}`, { severity });
  if (has(bits.readOnly)) return fault("has become read-only", "critical");
  if (isFailing) return fault("failed its SMART health check");
  if (isShort) return fault(`is low on spare blocks${spare === null ? "" : `: ${spare}%`}`);
  if (newErrors > 0) return fault(`had ${counted(newErrors, "media error")} in the last 24 hours`);
  const damage = damageOf(health);
  if (damage !== null) return fault(damage);
  if (!isWorn) return null;
  const remedy = [
    advise.task("Plan to replace the drive. It may keep working for some time; monitor its spare blocks."),
  ];
  return withRemedy(fault(`is worn out: ${percent(used / 100)} of rated write endurance used`), remedy);
}

function fieldsOf(value: unknown): Fields {
  return typeof value === "object" && value !== null ? (value as Fields) : {};
}

/** Large counters are texts in some versions. */
function numberOf(value: unknown): number | null {
  const number = typeof value === "string" && value !== "" ? Number(value) : value;
  return typeof number === "number" && Number.isFinite(number) ? number : null;
}
