import type { MeshStatus } from "@ringrift/mesh";
import { faultSchema } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { meshStatus } from "../mesh-status.test.kit.ts";
import { notifierFacts } from "../notifications/notifier-facts.ts";
import { electionOf, etcdFaults } from "./election.ts";
import { ownFaults } from "./own-faults.ts";

type Link = MeshStatus["links"][number];
type Elector = NonNullable<MeshStatus["elector"]>;

const names = ["s1", "s2", "s3"];
const voters = names.map((id) => ({ id, reachable: true }));
const up = { endpoints: ["http://etcd:2379"], reachable: true, forSeconds: 300, problem: null };
const error = { code: "ETCD_UNREACHABLE", summary: "Connection refused", action: "Check etcd." };
const down = { ...up, reachable: false, problem: error };
const waiting = { summary: "s2 is waiting to migrate", action: "Restart s3." };

function link(peer: string, leaderId: string | null, fields: Partial<Link> = {}): Link {
  const says = { leaderId, epoch: "2.3", quorum: { have: Number(leaderId !== null), need: 1 } };
  return {
    peer,
    role: "server",
    direction: "in",
    kid: null,
    sinceSeconds: 60,
    heardSeconds: 0,
    waitingBytes: 0,
    says,
    ...fields,
  };
}

/** The view of s2, one of three servers with etcd. */
function view(
  elector: Partial<Elector>,
  links = [link("s1", null), link("s3", null)],
  mismatched = "",
): MeshStatus {
  const held = elector.etcd?.reachable === true && elector.waiting === undefined;
  return meshStatus({
    leaderId: held ? "s3" : null,
    isLeader: false,
    elector: { kind: "etcd", detail: "", ...elector },
    quorum: { configured: true, held, have: Number(held), need: 1, voters },
    links,
    servers: names.map((name) => ({
      name,
      voter: name,
      url: null,
      version: null,
      isSelf: name === "s2",
      isListed: true,
      state: name === mismatched ? "differs" : "voting",
      problem: name === "s2" ? (elector.waiting ?? null) : null,
    })),
  });
}

function faultsOf(mesh: MeshStatus, decisionAgeSeconds = 60): ReturnType<typeof ownFaults> {
  const identity = {
    id: "s2",
    role: "server",
    version: "1",
    startedAtSeconds: 0,
    clusterId: "c",
    elector: "etcd",
  } as const;
  return ownFaults({ identity, mesh, decisionAgeSeconds, agreedFault: null });
}

const led = [link("s1", "s3"), link("s3", "s3")];

describe("fault tolerance with etcd", () => {
  it("is all servers but one", () => {
    expect(electionOf(view({ etcd: up }, led))).toMatchObject({ tolerableFailures: 2, problem: null });
  });

  it("excludes a server that cannot use etcd, which raises one warning", () => {
    const mesh = view({ etcd: up }, [
      link("s1", null),
      link("s1", null, { direction: "out" }),
      link("s3", "s3"),
    ]);
    expect(electionOf(mesh).tolerableFailures).toBe(1);
    expect(etcdFaults(mesh)).toMatchObject([{ subject: "server:s1", severity: "warning" }]);
  });

  it("raises no warning for a server that is starting, reconnecting or mismatched", () => {
    expect(etcdFaults(view({ etcd: up }, [link("s1", null, { sinceSeconds: 2 })]))).toEqual([]);
    expect(etcdFaults(view({ etcd: { ...up, forSeconds: 2 } }))).toEqual([]);
    expect(etcdFaults(view({ etcd: up }, [link("s1", null)], "s1"))).toEqual([]);
  });
});

describe("an etcd outage", () => {
  it("has the same cause and advice in the fault and the notification", () => {
    const mesh = view({ etcd: down });
    const texts = {
      summary: "the cluster has no leader: etcd is unreachable",
      action: "Check etcd.",
      evidence: expect.stringMatching(
        /etcd:2379 has been unreachable for 5 min. Connection refused.*still work/,
      ),
    };
    expect(faultsOf(mesh)).toMatchObject([{ kind: "no_leader", ...texts }]);
    expect(notifierFacts(mesh)).toMatchObject({ leaderId: null, isExcluded: false, outage: texts });
    expect(electionOf(mesh).tolerableFailures).toBeNull();
  });

  it("is distinguished from rejected credentials", () => {
    const mesh = view({ etcd: { ...down, problem: { ...error, code: "ETCD_CREDENTIALS" } } });
    expect(electionOf(mesh)).toMatchObject({
      etcd: { state: "rejected" },
      problem: { cause: "etcd is denying access" },
    });
  });

  it("keeps its impact in the fault however long the URLs are", () => {
    const [fault] = faultsOf(view({ etcd: { ...down, endpoints: ["x".repeat(900)] } }));
    expect(faultSchema.parse(fault).evidence).toMatch(/are suspended\.$/);
  });

  it("is only a warning while another server reports a leader", () => {
    const mesh = view({ etcd: down }, led);
    for (const age of [0, 60])
      expect(faultsOf(mesh, age)).toMatchObject([{ kind: "etcd_unavailable", ageSeconds: 300 }]);
    expect(notifierFacts(mesh).leaderId).toBe("s3");
  });

  it.each([
    ["a frozen server", link("s3", "s3", { heardSeconds: 9 })],
    ["an agent", link("gpu-1", "s3", { role: "agent" })],
    ["a server that still names this one", link("s3", "s2")],
  ])("is not hidden by %s", (_, stale) => {
    expect(notifierFacts(view({ etcd: down }, [stale]))).toMatchObject({
      leaderId: null,
      isExcluded: false,
    });
  });

  it("is not left to a server with an empty data directory to report", () => {
    const empty = link("s1", null, { says: { leaderId: null, epoch: "2.0", quorum: null } });
    expect(notifierFacts(view({ etcd: down }, [empty])).outageSenders).toEqual([]);
  });

  it("is not left to a mismatched server to report", () => {
    expect(notifierFacts(view({ etcd: down }, undefined, "s1")).outageSenders).toEqual(["s3"]);
  });
});

describe("a waiting server", () => {
  it("shows the reason without notifying while another server reports a leader", () => {
    const mesh = view({ etcd: up, waiting }, led);
    expect(faultsOf(mesh)).toMatchObject([{ kind: "server_differs", action: waiting.action }]);
    expect(notifierFacts(mesh).leaderId).toBe("s3");
  });

  it("reports the reason once if no server has a leader", () => {
    const mesh = view({ etcd: up, waiting });
    const texts = { summary: `the cluster has no leader: ${waiting.summary}`, action: waiting.action };
    expect(faultsOf(mesh)).toMatchObject([{ kind: "no_leader", ...texts }]);
    expect(notifierFacts(mesh)).toMatchObject({ isExcluded: false, outage: texts });
  });

  it("does not notify if running servers do not report whether they have a leader", () => {
    expect(notifierFacts(view({ etcd: up, waiting }, [])).isExcluded).toBe(true);
  });
});

it.each([
  ["mesh", 3, 2, "built-in election, quorum 3 of 3, can lose 1"],
  ["mesh", 1, 2, "built-in election, quorum 1 of 3, 2 required"],
  ["etcd", 1, 1, "etcd reachable, 3 of 3 servers connected, can lose up to 2"],
  ["standalone", 0, 1, "etcd unavailable, 3 of 3 servers connected"],
  ["etcd", 0, 2, "built-in election on hold, 3 of 3 servers connected"],
] as const)("an agent summarizes the %s epoch with quorum %i/%i", (kind, have, need, summary) => {
  const quorum = { configured: true, held: have >= need, have, need, voters };
  expect(electionOf(meshStatus({ elector: { kind, detail: "" }, quorum })).summary).toBe(summary);
});

it("an agent without a server does not guess the backend", () => {
  const quorum = {
    configured: true,
    held: false,
    have: 0,
    need: 2,
    voters: [{ id: "s1", reachable: false }],
  };
  expect(electionOf(meshStatus({ leaderId: null, quorum }))).toMatchObject({
    backend: "unknown",
    tolerableFailures: null,
  });
});
