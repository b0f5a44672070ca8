import { joinIncidents, listConcerns } from "@ringrift/presentation/internal";
import { concluded } from "@ringrift/probe-kit/test-kit";
import type { OpenFault } from "@ringrift/protocol";
import { describe, expect, it } from "vitest";
import { answerOfError, type NetworkAnswer, parseSpace } from "./mount-answer.ts";
import type { NetworkMount } from "./network-file-systems.ts";
import { isProven, judgeNetworkMounts } from "./network-mounts.ts";

const conclude = concluded(judgeNetworkMounts);
const tib = 1024 ** 4;
const mount = (path: string, more: Partial<NetworkMount> = {}): NetworkMount => ({
  device: path,
  path,
  source: `nas1:${path}`,
  type: "nfs4",
  server: "nas1",
  readOnly: false,
  ...more,
});
const hung = (seconds: number, looks = 3): NetworkAnswer => ({ kind: "hung", seconds, looks });
const withFree = (availableBytes: number): NetworkAnswer => ({
  kind: "space",
  space: { totalBytes: 500 * tib, availableBytes, inodes: null },
});
const room = withFree(90 * tib);

describe("a server that does not answer", () => {
  it("is one fault for all of its file systems, also for those that were not asked any more", () => {
    const mounts = Array.from({ length: 20 }, (_, id) => mount(`/data${id}`));
    const all = mounts.map((one, id) => {
      const answer: NetworkAnswer = id < 2 ? hung(40 + 11 * id) : { kind: "notAsked" };
      return { mount: one, answer };
    });
    const other = { mount: mount("/fast", { server: "fast" }), answer: room };
    expect(conclude([...all, other])).toMatchObject({
      state: "unhealthy",
      faults: [
        {
          kind: "network_mount_down",
          severity: "critical",
          subject: "server:nas1",
          summary: "20 file systems on nas1 have not responded for 51 s",
          evidence: expect.stringContaining("/data19"),
        },
      ],
    });
  });

  it("is no fault within 45 s, nor after one look, since the whole host may have stood still", () => {
    for (const answer of [hung(44), hung(500, 1)])
      expect(conclude([{ mount: mount("/data"), answer }])).toMatchObject({
        state: "unknown",
        faults: [{ kind: "check_gave_no_result", severity: "info", subject: "mount:/data" }],
      });
    expect(conclude([{ mount: mount("/data"), answer: hung(45) }]).state).toBe("unhealthy");
  });

  it("need no further confirmation once hung, unlike those that return an error", () => {
    const proven = (answer: NetworkAnswer): boolean[] => {
      const asked = [{ mount: mount("/data"), answer }];
      return conclude(asked).faults.map((fault) => isProven(fault, asked));
    };
    expect(proven(hung(45))).toEqual([true]);
    expect(proven({ kind: "fails", reason: "Stale file handle" })).toEqual([false]);
  });
});

describe("a file system that refuses", () => {
  const error = (text: string) => `stat: cannot read file system information for '/data': ${text}\n`;

  it.each([
    "Stale file handle",
    "Stale NFS file handle",
    "Transport endpoint is not connected",
    "Cannot send after transport endpoint shutdown",
    "Host is down",
    "Input/output error",
    "Stale file handle (os error 116)",
  ])("is down and must be mounted again: %s", (text) => {
    const answer = answerOfError(error(text), false);
    expect(conclude([{ mount: mount("/data"), answer }]).faults).toMatchObject([
      {
        kind: "network_mount_down",
        summary: `/data on nas1 is inaccessible: ${text.replace(/ \(.*/, "")}`,
        action: expect.stringContaining("umount -l /data; mount /data"),
      },
    ]);
  });

  it("is down where it answered before; else the agent may have no right to ask, as with Kerberos", () => {
    const text = error("Permission denied");
    expect(answerOfError(text, true)).toEqual({ kind: "fails", reason: "Permission denied" });
    expect(conclude([{ mount: mount("/data"), answer: answerOfError(text, false) }])).toMatchObject({
      state: "unknown",
      faults: [{ severity: "info" }],
    });
  });

  it("does not count where another mount hides it", () => {
    const answer = answerOfError(error("No such file or directory"), false);
    expect(conclude([{ mount: mount("/data"), answer }]).state).toBe("not_applicable");
  });
});

describe("a full file system of another host", () => {
  it("is a warning, which takes no node out of work, and none where it is read-only", () => {
    const full = withFree(0);
    expect(conclude([{ mount: mount("/home"), answer: full }])).toMatchObject({
      state: "degraded",
      faults: [{ kind: "disk_full", subject: "mount:/home", summary: "/home is full: 0 of 500.0 TiB free" }],
    });
    const sets = { mount: mount("/sets", { readOnly: true }), answer: full };
    expect(conclude([sets])).toMatchObject({ state: "healthy", reason: "1 network file system responding" });
  });

  it("is no fault of the node where it is the volume of a pod", () => {
    const volume = mount("/var/lib/kubelet/pods/0a/volumes/kubernetes.io~nfs/data");
    expect(conclude([{ mount: volume, answer: withFree(0) }]).faults).toMatchObject([{ severity: "info" }]);
  });

  it("is one fault for all mounts that show the same space", () => {
    const all = ["/home/a", "/home/b", "/home/c"].map((path) => ({
      mount: mount(path),
      answer: withFree(1e9),
    }));
    expect(conclude(all).faults).toHaveLength(1);
  });

  it("is one thing to people, on however many nodes it is mounted", () => {
    const faultsWith = (free: number): readonly OpenFault[] =>
      conclude([{ mount: mount("/home"), answer: withFree(free) }]).faults.map((fault) => ({
        ...fault,
        ageSeconds: 900,
      }));
    const nodes = [3e8, 4e8, 9e9].map((free, id) => ({
      id: `gpu-${id}`,
      role: "agent" as const,
      faults: faultsWith(free),
    }));
    expect(joinIncidents(listConcerns({ nodes, faults: [] }, []), 0)).toHaveLength(1);
  });
});

describe("the readings of a network file system", () => {
  const readingsOf = (answer: NetworkAnswer, readOnly = false) =>
    (conclude([{ mount: mount("/data", { readOnly }), answer }]).measures ?? []).map(({ name, value }) => [
      name,
      value,
    ]);

  it("say whether it is down, and how much room it has where this host may write", () => {
    expect(readingsOf(room)).toEqual([
      ["filesystem_error", 0],
      ["filesystem_size_bytes", 500 * tib],
      ["filesystem_available_bytes", 90 * tib],
    ]);
    expect(readingsOf(room, true)).toEqual([["filesystem_error", 0]]);
    expect(readingsOf(hung(8, 1), true)).toEqual([["filesystem_error", null]]);
    expect(readingsOf(hung(60), true)).toEqual([["filesystem_error", 1]]);
  });
});

describe("what stat prints", () => {
  it("is space and inodes, where there is a fixed number of these", () => {
    expect(parseSpace("1000 250 4096 0 0\n")).toEqual({
      totalBytes: 4_096_000,
      availableBytes: 1_024_000,
      inodes: null,
    });
    expect(parseSpace("9 -3 4096 7000 12")).toMatchObject({ availableBytes: 0, inodes: { free: 12 } });
    for (const unknown of ["-1", "18446744073709551615"])
      expect(parseSpace(`1 1 4096 7000 ${unknown}`)?.inodes).toBeNull();
    expect(parseSpace("File: /data")).toBeNull();
  });
});
