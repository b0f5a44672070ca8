import { describe, expect, it } from "vitest";
import { type DriveHealth, driveFault, parseDriveHealth } from "./drive-health.ts";

const parse = (fields: object): DriveHealth | null =>
  parseDriveHealth(JSON.stringify({ smart_status: { passed: true }, ...fields }));

function summaryOf(fields: object): string | undefined {
  const health = parse(fields);
  return health === null ? "unknown" : driveFault("sda", health, 0)?.summary;
}

const sas = (defects: number, read: number, write: number): object => ({
  scsi_grown_defect_list: defects,
  scsi_error_counter_log: {
    read: { total_uncorrected_errors: read },
    write: { total_uncorrected_errors: write },
  },
});
const ata = (id: number, name: string, value: number, string = `${value}`): object => ({
  ata_smart_attributes: { table: [{ id, name, raw: { value, string } }] },
});

describe("a SAS drive", () => {
  it("fails where its bad blocks have cost data, though it says that it passed", () => {
    expect(summaryOf(sas(9, 1, 7))).toBe("Drive sda is failing: 8 uncorrectable errors, 9 bad blocks");
    expect([summaryOf(sas(56, 0, 0)), summaryOf(sas(0, 1, 0))]).toEqual([undefined, undefined]);
  });

  it("fails where it expects to, and not where it only warns of its temperature", () => {
    const saying = (asc: number): object => ({ smart_status: { passed: false, scsi: { asc, ascq: 1 } } });
    expect([summaryOf(saying(0x5d)), summaryOf(saying(0x0b))]).toEqual([
      "Drive sda failed its SMART health check",
      undefined,
    ]);
  });

  it("that a RAID controller makes up is unknown", () => {
    expect(summaryOf({ smart_support: { available: false } })).toBe("unknown");
  });
});

describe("an ATA drive", () => {
  it("fails where it cannot read 10 sectors", () => {
    const pending = (count: number) => summaryOf(ata(197, "Current_Pending_Sector", count));
    expect([pending(9), pending(10)]).toEqual([undefined, "Drive sda is failing: 10 unreadable sectors"]);
  });

  it("has no errors in an attribute that its maker uses for something else", () => {
    expect(parse(ata(198, "Offline_Uncorrectable", 5))?.errors).toBe(5);
    expect(parse(ata(198, "Host_Reads_GiB", 5000))?.errors).toBeNull();
    expect(parse(ata(187, "Reported_Uncorrect", 65_538, "2 (0 1)"))?.errors).toBe(2);
  });
});
