import { describe, expect, it } from "vitest";
import type { CheckedMount, MountAnswer } from "../host/checked-mount.ts";
import { judgeDisks } from "../host/disk-space.ts";
import { parseMounts } from "../host/mounts.ts";

const gib = 1024 ** 3;
const homes = Array.from({ length: 9 }, (_, id) => `pool1/home/u${id}`);
const mountinfo = ["rpool/ROOT/os", "pool1", "pool1/home", ...homes]
  .map((name, id) => {
    const place = name.startsWith("rpool") ? "/" : `/${name.replace("pool1", "srv")}`;
    return `${40 + id} 1 0:${50 + id} / ${place} rw,noatime shared:${id} - zfs ${name} rw,xattr,noacl`;
  })
  .join("\n");

/** The faults of a host whose datasets have so much free, in GiB, and have used as much as they have letters. */
function faultsWith(freeOf: (device: string) => number, more: Partial<CheckedMount> = {}) {
  const checked = parseMounts(mountinfo).map((mount): CheckedMount => {
    const availableBytes = freeOf(mount.device) * gib;
    const used = mount.device.length * 100 * gib;
    // ZFS counts an inode for each 512 free bytes.
    const inodes = { total: availableBytes / 512 + 5e6, free: availableBytes / 512 };
    const space = { totalBytes: used + availableBytes, availableBytes, inodes };
    return { mount, answer: { kind: "space", space }, ...more };
  });
  return judgeDisks(checked).faults.map(({ kind, severity, subject, summary }) => [
    `${severity} ${kind} ${subject}`,
    summary,
  ]);
}

describe("datasets of one ZFS pool", () => {
  it("have one fault when the pool is full, of the size that they have together", () => {
    expect(faultsWith((device) => (device.startsWith("pool1") ? 1 : 500))).toEqual([
      ["critical disk_full mount:/srv", "ZFS pool pool1 is almost full: 1.0 GiB of 12.9 TiB free (0.0%)"],
    ]);
    expect(faultsWith((device) => (device.startsWith("pool1") ? 0 : 500))).toMatchObject([
      ["critical disk_full mount:/srv", expect.stringMatching(/^ZFS pool pool1 is full: 0 of /)],
    ]);
  });

  it("are full alone where they have a quota", () => {
    const full = ["pool1/home/u3", "pool1/home/u7"];
    expect(faultsWith((device) => (full.includes(device) ? 0 : 5000))).toEqual([
      ["critical disk_full mount:/srv/home/u3", "/srv/home/u3 is full: 0 of 1.3 TiB free"],
      ["critical disk_full mount:/srv/home/u7", "/srv/home/u7 is full: 0 of 1.3 TiB free"],
    ]);
  });

  it("have one forecast", () => {
    expect(faultsWith(() => 900, { fullInSeconds: 3600 })).toMatchObject([
      ["warning disk_filling mount:/", expect.stringContaining("/ will be full in about 1.0 h")],
      [
        "warning disk_filling mount:/srv",
        expect.stringContaining("ZFS pool pool1 will be full in about 1.0 h"),
      ],
    ]);
  });

  it("have one fault when the pool hangs, also those that were not asked any more", () => {
    const checked = parseMounts(mountinfo).map((mount, index): CheckedMount => {
      const hung: MountAnswer = { kind: "hung", afterSeconds: 40 + index, isFirstLook: false };
      const notAsked: MountAnswer = { kind: "notAsked" };
      const answer = index === 0 ? { kind: "broken" as const } : index < 3 ? hung : notAsked;
      return { mount, answer };
    });
    expect(judgeDisks(checked).faults.map(({ summary }) => summary)).toEqual([
      "/ was shut down and returns only I/O errors",
      "ZFS pool pool1 has not responded for 42 s",
    ]);
  });
});
