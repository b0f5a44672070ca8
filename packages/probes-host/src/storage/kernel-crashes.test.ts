import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { runProbe } from "@ringrift/probe-kit";
import { startCheck } from "@ringrift/probe-kit/test-kit";
import { describe, expect, it, onTestFinished } from "vitest";
import { kernelCheck } from "../host/kernel-state.ts";

const now = 1_800_000_000;
const hour = 3600;
const panic = "<0>[ 9215.104512] Kernel panic - not syncing: Fatal exception in interrupt\n";
const end = "<0>[ 9215.390021] ---[ end Kernel panic - not syncing: Fatal exception in interrupt ]---\n";

/** What the check says of a host with these files: path, text, and how many hours ago it was written. */
async function look(...files: readonly (readonly [path: string, text: string, hoursAgo: number])[]) {
  const root = mkdtempSync(join(tmpdir(), "crashes-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, text, hoursAgo] of [["proc/sys/kernel/tainted", "0\n", 0] as const, ...files]) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
    utimesSync(join(root, path), now - hoursAgo * hour, now - hoursAgo * hour);
  }
  const places = {
    procRoot: join(root, "proc"),
    sysRoot: join(root, "sys"),
    runRoot: join(root, "run"),
    stateRoot: join(root, "var/lib"),
    hostRoot: root,
  };
  const { report, faults } = await runProbe(
    startCheck(kernelCheck, { ...places, nowSeconds: () => now }),
    () => now,
  );
  return {
    state: report.state,
    faults: faults.map(({ summary, evidence = "" }) => [summary, evidence.replaceAll(root, "")]),
  };
}

describe("a crash of the kernel before this boot", () => {
  it("is told with its reason and time, from the records in pstore", async () => {
    const found = await look(
      ["sys/fs/pstore/dmesg-efi_pstore-179998920002001", `Panic#1 Part2\n<4>[ 9215.1] Call Trace:\n`, 3],
      ["sys/fs/pstore/dmesg-efi_pstore-179998920001001", `Panic#1 Part1\n${panic}${end}`, 3],
    );
    expect(found).toEqual({
      state: "degraded",
      faults: [
        [
          "The kernel crashed: Fatal exception in interrupt",
          "2027-01-15 05:00 UTC, recorded in /sys/fs/pstore/dmesg-efi_pstore-179998920001001",
        ],
      ],
    });
  });

  it("has the time of its first file where systemd has moved the records", async () => {
    const folder = "var/lib/systemd/pstore/1799989200/001";
    const moved = (hoursAgo: number) =>
      look(
        [`${folder}/dmesg-efi-179998920001001`, `Panic#1 Part1\n${panic}`, hoursAgo],
        [`${folder}/dmesg.txt`, panic + end, 1],
      );
    expect((await moved(30)).faults).toMatchObject([
      [expect.any(String), expect.stringMatching(/^2027-01-14 02:00/)],
    ]);
    expect((await moved(24 * 8)).faults).toEqual([]);
  });

  it("is found where only kdump recorded it, and often before the panic was said", async () => {
    const text =
      "[  77.1] Oops: general protection fault, probably for non-canonical address 0xdead: 0000 [#1] SMP\n";
    const found = await look(
      ["var/crash/127.0.0.1-2027-01-15-07:00:11/vmcore-dmesg.txt", text, 1],
      ["var/crash/202701140700/dmesg.202701140700", panic, 25],
      ["var/crash/_usr_bin_python3.1000.crash", "ProblemType: Crash\n", 1],
    );
    expect(found.faults).toEqual([
      [
        expect.stringMatching(/^The kernel crashed: (Oops: )?general protection fault/),
        expect.stringContaining("1 more"),
      ],
    ]);
  });

  it("is none where the kernel went on, was shut down, or only logged its console", async () => {
    const found = await look(
      ["sys/fs/pstore/dmesg-erst-7019", "Oops#1 Part1\n<1>[ 55.1] BUG: kernel NULL pointer dereference\n", 3],
      ["sys/fs/pstore/dmesg-efi-1", "Shutdown#1 Part1\n<6>[ 55.1] reboot: Power down\n", 3],
      ["sys/fs/pstore/console-ramoops-0", panic, 3],
      ["var/lib/systemd/pstore/1799000000/dmesg.txt", panic, 24 * 8],
    );
    expect(found).toEqual({ state: "healthy", faults: [] });
  });
});
