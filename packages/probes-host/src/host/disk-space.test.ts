import { concluded } from "@ringrift/probe-kit/test-kit";
import { describe, expect, it } from "vitest";
import type { CheckedMount, Space } from "./checked-mount.ts";
import { judgeDisks } from "./disk-space.ts";
import type { Mount } from "./mounts.ts";

const concludeDisks = concluded(judgeDisks);
const gib = 1024 ** 3;
const mount: Mount = {
  mountPoint: "/data",
  device: "/dev/nvme1n1",
  fileSystem: "xfs",
  readOnly: false,
  kernelReadOnly: false,
};

/** The conclusion on /data with 252 GiB, of which so much is free. */
function withFree(
  availableBytes: number,
  more: Partial<CheckedMount> & { readonly inodes?: Space["inodes"] } = {},
) {
  const { inodes = null, ...rest } = more;
  const space = { totalBytes: 252 * gib, availableBytes, inodes };
  return concludeDisks([{ mount, answer: { kind: "space", space }, ...rest }]);
}

describe("a filesystem with room", () => {
  it("is healthy, and its room is in the details", () => {
    expect(withFree(126 * gib)).toMatchObject({
      state: "healthy",
      reason: "1 file system has enough free space",
      faults: [],
      details: { skipped: 0, mounts: [{ mountPoint: "/data", room: "126.0 GiB of 252.0 GiB free (50%)" }] },
    });
  });

  it("is counted with the others", () => {
    const space = { totalBytes: gib, availableBytes: gib, inodes: null };
    const answer = { kind: "space", space } as const;
    expect(
      concludeDisks(
        [
          { mount, answer },
          { mount, answer },
        ],
        3,
      ),
    ).toMatchObject({
      reason: "2 file systems have enough free space",
      details: { skipped: 3 },
    });
  });
});

describe("a filesystem that runs out of space", () => {
  it("is degraded, then unhealthy, and says how much is free", () => {
    expect(withFree(12 * gib)).toMatchObject({
      state: "degraded",
      faults: [
        {
          kind: "disk_full",
          subject: "mount:/data",
          severity: "warning",
          summary: "/data is almost full: 12.0 GiB of 252.0 GiB free (4.8%)",
        },
      ],
    });
    expect(withFree(4500)).toMatchObject({
      state: "unhealthy",
      reason: "/data is almost full: 4.4 KiB of 252.0 GiB free (0.0%)",
    });
    expect(withFree(0)).toMatchObject({ state: "unhealthy", reason: "/data is full: 0 of 252.0 GiB free" });
  });

  it("is judged by its share and by the amount: both must be low", () => {
    const stateOf = (totalGib: number, freeGib: number): string => {
      const space = { totalBytes: totalGib * gib, availableBytes: freeGib * gib, inodes: null };
      return concludeDisks([{ mount, answer: { kind: "space", space } }]).state;
    };
    expect([stateOf(100, 10), stateOf(100, 9.9)]).toEqual(["healthy", "degraded"]);
    expect([stateOf(1000, 20), stateOf(1000, 19.9)]).toEqual(["healthy", "degraded"]);
    expect([stateOf(50, 1.5), stateOf(50, 1.4)]).toEqual(["degraded", "unhealthy"]);
    expect([stateOf(1000, 2), stateOf(1000, 1.9)]).toEqual(["degraded", "unhealthy"]);
    expect(stateOf(20_000, 1800)).toBe("healthy");
  });

  it("is a warning when it is full within four hours, though there is room now", () => {
    expect(withFree(126 * gib, { fullInSeconds: 5400 })).toMatchObject({
      state: "degraded",
      faults: [
        {
          kind: "disk_filling",
          severity: "warning",
          summary: "/data will be full in about 1.5 h: 126.0 GiB of 252.0 GiB free (50%)",
        },
      ],
    });
    expect(withFree(126 * gib, { fullInSeconds: 4 * 3600 - 1 }).state).toBe("degraded");
    expect(withFree(126 * gib, { fullInSeconds: 4 * 3600 }).state).toBe("healthy");
    expect(withFree(126 * gib, { fullInSeconds: null }).state).toBe("healthy");
    expect(withFree(12 * gib, { fullInSeconds: 60 }).faults.map(({ kind }) => kind)).toEqual(["disk_full"]);
  });

  it("keeps its numbers in the summary, however long its path is", () => {
    const mountPoint = `/mnt/${"checkpoints/".repeat(5)}llama`;
    const space = { totalBytes: 7.7e12, availableBytes: 0, inodes: null };
    const [fault] = concludeDisks([
      { mount: { ...mount, mountPoint }, answer: { kind: "space", space } },
    ]).faults;
    expect(fault?.summary).toBe("…s/checkpoints/checkpoints/llama is full: 0 of 7.0 TiB free");
    expect(fault?.subject).toBe(`mount:${mountPoint}`);
  });
});

describe("a filesystem that runs out of inodes", () => {
  it("is degraded under 5 %, and unhealthy without any", () => {
    const stateOf = (free: number) => withFree(126 * gib, { inodes: { total: 1000, free } });
    expect(stateOf(50).state).toBe("healthy");
    expect(stateOf(49)).toMatchObject({
      state: "degraded",
      faults: [{ kind: "inodes_low", summary: "/data has 49 of 1000 inodes left" }],
    });
    expect(stateOf(0)).toMatchObject({ state: "unhealthy", reason: "/data has 0 of 1000 inodes left" });
  });

  it("and of space has both faults", () => {
    const { faults } = withFree(12 * gib, { inodes: { total: 1000, free: 0 } });
    expect(faults.map(({ kind, severity }) => `${kind} ${severity}`)).toEqual([
      "inodes_low critical",
      "disk_full warning",
    ]);
  });
});

describe("a filesystem that is read-only", () => {
  const full = { kind: "space", space: { totalBytes: gib, availableBytes: 0, inodes: null } } as const;

  it("is unhealthy where the kernel made it so", () => {
    const broken = { ...mount, readOnly: true, kernelReadOnly: true };
    expect(concludeDisks([{ mount: broken, answer: full }])).toMatchObject({
      state: "unhealthy",
      faults: [{ kind: "filesystem_read_only", summary: "/data is read-only after a disk error" }],
    });
  });

  it("is unhealthy where it gives only I/O errors", () => {
    expect(concludeDisks([{ mount, answer: { kind: "broken" } }])).toMatchObject({
      state: "unhealthy",
      faults: [{ kind: "filesystem_read_only", summary: "/data was shut down and returns only I/O errors" }],
    });
  });

  it("is healthy where it was mounted so, also without room", () => {
    expect(concludeDisks([{ mount: { ...mount, readOnly: true }, answer: full }]).state).toBe("healthy");
  });
});

describe("a filesystem that gives no answer", () => {
  const hung = (afterSeconds: number, isFirstLook: boolean) =>
    concludeDisks([{ mount, answer: { kind: "hung", afterSeconds, isFirstLook } }]);

  it("is unhealthy once its call is open for 30 s, and unknown until then", () => {
    expect(hung(30, false)).toMatchObject({
      state: "unhealthy",
      faults: [{ kind: "disk_hung", subject: "mount:/data", summary: "/data has not responded for 30 s" }],
    });
    expect(hung(29, false)).toMatchObject({
      state: "unknown",
      reason: "/data has not responded for 29 s and may be busy",
      faults: [{ severity: "info", action: expect.stringContaining("timeout -s KILL 30 df /data") }],
    });
  });

  it("is unknown after one look, also where the whole host stood still meanwhile", () => {
    expect(hung(60, true).state).toBe("unknown");
  });

  it("is unknown where its space cannot be read, or makes no sense", () => {
    expect(concludeDisks([{ mount, answer: { kind: "failed", reason: "EACCES" } }])).toMatchObject({
      state: "unknown",
      reason: "Failed to read free space on /data: EACCES",
    });
    const space = { totalBytes: 0, availableBytes: 0, inodes: null };
    expect(concludeDisks([{ mount, answer: { kind: "space", space } }])).toMatchObject({
      state: "unknown",
      reason: "/data reports no size",
    });
  });

  it("leaves those unknown that are not asked meanwhile, and alone has the fault", () => {
    const hung = { kind: "hung", afterSeconds: 60, isFirstLook: false } as const;
    const others = ["/a", "/b", "/c"].map((mountPoint) => ({
      mount: { ...mount, mountPoint },
      answer: { kind: "notAsked" } as const,
    }));
    const { faults } = concludeDisks([{ mount, answer: hung }, ...others]);
    expect(faults.map(({ severity }) => severity)).toEqual(["critical", "info", "info", "info"]);
  });

  it("does not apply to a host without any", () => {
    expect(concludeDisks([])).toMatchObject({
      state: "not_applicable",
      reason: "no block-device file systems are mounted",
    });
  });
});

describe("the readings of a filesystem", () => {
  const readingsOf = (checked: CheckedMount) =>
    Object.fromEntries(
      (judgeDisks([checked]).measures ?? []).map(({ name, labels, value, absence }) => {
        expect(labels).toEqual({ mount: "/data", device: "/dev/nvme1n1" });
        return [name, value ?? absence ?? "unknown"];
      }),
    );

  it("are its space, its inodes and its forecast", () => {
    const space = { totalBytes: 100, availableBytes: 60, inodes: { total: 9, free: 8 } };
    expect(readingsOf({ mount, answer: { kind: "space", space }, fullInSeconds: 7200 })).toEqual({
      filesystem_size_bytes: 100,
      filesystem_available_bytes: 60,
      filesystem_inodes: 9,
      filesystem_inodes_free: 8,
      filesystem_full_in_seconds: 7200,
      filesystem_read_only: 0,
    });
  });

  it("tell what is unknown from what does not exist", () => {
    const space = { totalBytes: 100, availableBytes: 60, inodes: null };
    const readOnly = { ...mount, readOnly: true };
    expect(readingsOf({ mount: readOnly, answer: { kind: "space", space } })).toMatchObject({
      filesystem_inodes: "not_applicable",
      filesystem_inodes_free: "not_applicable",
      filesystem_full_in_seconds: "not_applicable",
      filesystem_read_only: 1,
    });
    expect(readingsOf({ mount, answer: { kind: "failed", reason: "" } })).toMatchObject({
      filesystem_size_bytes: "unknown",
      filesystem_available_bytes: "unknown",
      filesystem_inodes: "unknown",
      filesystem_inodes_free: "unknown",
    });
  });
});
