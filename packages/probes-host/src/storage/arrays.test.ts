import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createHostParts, runProbe } from "@ringrift/probe-kit";
import { concluded, startCheck } from "@ringrift/probe-kit/test-kit";
import { describe, expect, it, onTestFinished } from "vitest";
import { judgeArrays, parseArrays } from "./arrays.ts";
import { arraysCheck } from "./arrays-probe.ts";

const conclude = concluded(judgeArrays);
const mdstat = (...arrays: readonly string[]): string =>
  `Personalities : [raid1] [raid0] [raid6] [raid5] [raid4] [raid10]\n${arrays.join("\n\n")}\n\nunused devices: <none>\n`;
/** "severity summary" of each fault of these arrays. */
const faultsOf = (...arrays: readonly string[]): readonly string[] =>
  conclude(parseArrays(mdstat(...arrays)), []).faults.map(
    ({ severity, summary }) => `${severity} ${summary}`,
  );

describe("RAID arrays", () => {
  it.each([
    ["whole", "md0 : active raid1 nvme1n1p2[1] nvme0n1p2[0]\n      487104 blocks super 1.2 [2/2] [UU]"],
    [
      "whole, with a spare, and checked each month",
      "md2 : active raid6 sdf[5](S) sde[4] sdd[3] sdc[2] sdb[1] sda[0]\n      7813 blocks super 1.2 level 6, 512k chunk, algorithm 2 [5/5] [UUUUU]\n      [==>..........]  check = 12.5% (976/7813) finish=9.1min speed=120K/sec\n      bitmap: 0/30 pages [0KB], 65536KB chunk",
    ],
    [
      "not synchronized yet after a crash",
      "md3 : active (auto-read-only) raid1 sdb1[1] sda1[0]\n      487104 blocks [2/2] [UU]\n      \tresync=PENDING",
    ],
    ["without copies", "md4 : active raid0 nvme3n1[1] nvme2n1[0]\n      7501 blocks super 1.2 512k chunks"],
    [
      "Intel's, whose container is never active",
      "md126 : active raid1 sda[1] sdb[0]\n      975 blocks super external:/md127/0 [2/2] [UU]\n\nmd127 : inactive sdb[1](S) sda[0](S)\n      6306 blocks super external:imsm",
    ],
  ])("are healthy: %s", (_, array) => {
    expect(conclude(parseArrays(mdstat(array)), [])).toMatchObject({ state: "healthy", faults: [] });
  });

  it.each([
    [
      "warning RAID array md0 is degraded (1 of 2 drives)",
      "md0 : active raid1 sda1[0] sdb1[1](F)\n      487104 blocks super 1.2 [2/1] [U_]",
    ],
    [
      // The drive was missing when the host booted, so that no line names it.
      "warning RAID array md1 is degraded (1 of 2 drives)",
      "md1 : active raid1 sda1[0]\n      487104 blocks [2/1] [U_]\n      bitmap: 3/4 pages [12KB], 65536KB chunk",
    ],
    [
      "warning RAID array md5 is degraded (3 of 4 drives) and rebuilding (8.5% done)",
      "md5 : active raid5 sde1[5] sdc1[2](F) sdd1[3] sdb1[1] sda1[0]\n      5860 blocks super 1.2 level 5, 512k chunk, algorithm 2 [4/3] [UU_U]\n      [=>.......]  recovery =  8.5% (498/5860) finish=71.0min speed=59K/sec",
    ],
    [
      "info RAID array md6 is degraded (3 of 4 drives) and rebuilding (0.2% done)",
      "md6 : active raid5 sdd1[4] sdc1[2] sdb1[1] sda1[0]\n      5860 blocks super 1.2 level 5, 512k chunk, algorithm 2 [4/3] [UUU_]\n      [>........]  recovery =  0.2% (12/5860) finish=71.0min speed=59K/sec",
    ],
    [
      "warning RAID array md7 replaced a failed drive with a spare: sdc",
      "md7 : active raid1 sdb[2] sdc[1](F) sda[0]\n      487104 blocks super 1.2 [2/2] [UU]",
    ],
    [
      "critical RAID array md8 has lost too many drives and is unreadable",
      "md8 : active raid5 sdc1[2](F) sdb1[1](F) sda1[0]\n      5860 blocks super 1.2 level 5, 512k chunk, algorithm 2 [3/1] [U__]",
    ],
    [
      "critical RAID array md9 has lost too many drives and is unreadable",
      "md9 : broken raid0 nvme3n1[1] nvme2n1[0]\n      7501 blocks super 1.2 512k chunks",
    ],
    [
      "critical RAID array md11 has lost too many drives and is unreadable",
      "md11 : active raid0 nvme3n1[1](F) nvme2n1[0]\n      7501 blocks super 1.2 512k chunks",
    ],
    ["info RAID array md10 is inactive", "md10 : inactive sdj1[0](S)\n      1046528 blocks super 1.2"],
  ])("have a fault: %s", (fault, array) => {
    expect(faultsOf(array)).toEqual([fault]);
  });
});

describe("ZFS pools", () => {
  it("are degraded without a drive, and unhealthy once they stop", () => {
    const stateOf = (state: string): string => conclude([], [{ name: "tank", state }]).state;
    expect(["ONLINE", "DEGRADED", "FAULTED", "UNAVAIL", "SUSPENDED"].map(stateOf)).toEqual([
      "healthy",
      "degraded",
      "unhealthy",
      "unhealthy",
      "unhealthy",
    ]);
  });
});

describe("the check of arrays", () => {
  function host() {
    const procRoot = mkdtempSync(join(tmpdir(), "arrays-"));
    onTestFinished(() => rmSync(procRoot, { recursive: true }));
    const parts = createHostParts();
    const probe = startCheck(arraysCheck, { procRoot, parts, nowSeconds: () => 1000 });
    const look = async (array: string) => {
      writeFileSync(join(procRoot, "mdstat"), mdstat(array));
      return (await runProbe(probe, () => 1000)).report.state;
    };
    return { procRoot, parts, probe, look };
  }
  const withDrives = (used: number): string =>
    `md0 : active raid1 sda1[0]\n      487104 blocks super 1.2 [3/${used}] [U__]`;

  it("leaves an array alone that was made without a drive on purpose, until it loses another one", async () => {
    const { look, parts } = host();
    expect(await look(withDrives(2))).toBe("degraded");
    await parts.accept();
    expect(await look(withDrives(2))).toBe("healthy");
    expect(await look(withDrives(1))).toBe("degraded");
  });

  it("misses an array that worked before", async () => {
    const { look } = host();
    await look(withDrives(3));
    expect(await look("md0 : inactive sda1[0](S)\n      487104 blocks super 1.2")).toBe("unhealthy");
  });

  it("reads pools beside ZFS's own files, and does not apply without any array", async () => {
    const { procRoot, probe } = host();
    const state = async () => (await runProbe(probe, () => 1000)).report;
    expect((await state()).state).toBe("not_applicable");
    mkdirSync(join(procRoot, "spl/kstat/zfs/tank"), { recursive: true });
    writeFileSync(join(procRoot, "spl/kstat/zfs/arcstats"), "13 1 0x01 147 39984 1 2\n");
    writeFileSync(join(procRoot, "spl/kstat/zfs/tank/state"), "DEGRADED\n");
    expect(await state()).toMatchObject({
      state: "degraded",
      reason: "ZFS pool tank is degraded",
    });
  });
});
