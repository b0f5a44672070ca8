import {
  type AlertRow,
  createFault,
  type Drain,
  type Fault,
  type LeaderView,
  type OpenFault,
  type ViewNode,
} from "@ringrift/protocol";
import { noRecovery, type StatusHeadline } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { composeHeadline } from "./headline.ts";

const component = { score: 100, weight: 0.25, known: true, detail: "" };
const components = {
  nodeAvailability: component,
  circuitHealth: component,
  errorRate: component,
  recovery: component,
};
const lost = createFault("gpu_lost", "gpu:00", "GPU 5 fell off the bus (Xid 79)", { action: "Reboot it" });
const broken = createFault("gpu_broken", "gpu:00", "GPU 1 has bad memory", { action: "Replace it" });
const full = createFault("disk_filling", "mount:/data", "/data is full in 3 hours", { action: "Make room." });
const server = createFault("server_down", "node", "is not responding", { action: "Start it again." });

function view(total: number, fields: Partial<LeaderView> = {}): LeaderView {
  return {
    gate: { state: "running", reasons: [], quietSeconds: null },
    score: { score: 100, level: "HEALTHY", partial: false, reasons: [], components },
    counts: { total, takeWork: total, unknown: 0, gpus: 0, usableGpus: 0 },
    faults: [],
    nodes: [],
    alerts: [],
    notifications: [],
    omitted: 0,
    isSettled: true,
    ...fields,
  };
}
const faulty = (fault: Fault, id: string, ageSeconds: number): ViewNode => ({
  id,
  role: "agent",
  state: "unhealthy",
  faults: [{ ...fault, ageSeconds, alertAfterSeconds: 10 }],
  stoppedSeconds: null,
});
const line = ({ severity, title }: StatusHeadline): string => `${severity}: ${title}`;

describe("the headline", () => {
  it("lists the nodes that need attention, worst and oldest first, with age and action", () => {
    const nodes = [faulty(full, "gpu-1", 9000), faulty(broken, "gpu-3", 30), faulty(lost, "gpu-2", 2880)];
    const counts = { total: 5, takeWork: 3, unknown: 0, gpus: 0, usableGpus: 0 };
    const headline = composeHeadline({ view: view(5, { nodes, counts }) });
    expect(line(headline)).toBe("critical: 2 of 5 nodes need attention");
    expect(headline.text).toBe(
      "2 of 5 nodes need attention. gpu-2: GPU 5 fell off the bus (Xid 79), for 48 min. Reboot it. " +
        "gpu-3: GPU 1 has bad memory, for 30 s. Replace it. " +
        "gpu-1: /data is full in 3 hours, for 2.5 h. Make room.",
    );
  });

  it("describes at most 3 nodes and names 10 more", () => {
    const textOf = (total: number): string => {
      const nodes = Array.from({ length: total }, (_, index) =>
        faulty(
          { ...lost, subject: `drive:sd${index}`, summary: `Drive sd${index} is gone` },
          `gpu-${index}`,
          10,
        ),
      );
      return composeHeadline({ view: view(total, { nodes }) }).text;
    };
    expect(textOf(3)).not.toContain("more");
    expect(textOf(5)).toMatch(/gpu-2: [^:]*And 2 more: gpu-3, gpu-4\.$/);
    expect(textOf(13)).toMatch(/And 10 more: gpu-3, .*, gpu-12\.$/);
    expect(textOf(14)).toMatch(/And 11 more: gpu-3, .*, gpu-12, …\.$/);
  });

  it("names the same fault of several nodes once", () => {
    const ids = ["gpu-1", "gpu-2", "gpu-3", "gpu-4"];
    const nodes = [...ids.map((id) => faulty(lost, id, 60)), faulty(broken, "gpu-5", 30)];
    expect(composeHeadline({ view: view(9, { nodes }) }).text).toBe(
      "5 of 9 nodes need attention. " +
        "4 nodes (gpu-1, gpu-2, gpu-3, …): GPU 5 fell off the bus (Xid 79), for 60 s. Reboot it. " +
        "gpu-5: GPU 1 has bad memory, for 30 s. Replace it.",
    );
  });

  it("counts the usable nodes if none needs attention", () => {
    expect(line(composeHeadline({ view: view(3) }))).toBe("ok: All 3 nodes are usable");
    expect(line(composeHeadline({ view: view(1) }))).toBe("ok: The node is usable");
    const idle = { ...view(1).counts, takeWork: 0 };
    expect(line(composeHeadline({ view: view(1, { counts: idle }) }))).toBe("ok: The node is not usable");
    const warned = composeHeadline({ view: view(3, { nodes: [faulty(full, "gpu-1", 10)] }) });
    expect(line(warned)).toBe("warning: All 3 nodes are usable, 1 warning");
  });

  it("reports that all agents are stopped during an upgrade", () => {
    const counts = { ...view(0).counts, justLeft: 6 };
    expect(line(composeHeadline({ view: view(0, { counts }) }))).toBe("ok: 6 agents were recently stopped");
    const down = { ...faulty(server, "coord-2", 60), role: "server" as const, state: "offline" as const };
    expect(composeHeadline({ view: view(0, { counts, nodes: [down] }) }).severity).toBe("warning");
    expect(line(composeHeadline({ view: view(0) }))).toBe("unknown: No nodes have reported yet");
  });

  it("has a warning for a server that is down, and does not count it as a node", () => {
    const down = { ...faulty(server, "coord-2", 60), role: "server" as const, state: "offline" as const };
    const headline = composeHeadline({ view: view(3, { nodes: [down] }) });
    expect(line(headline)).toBe("warning: All 3 nodes are usable, 1 warning");
    expect(headline.text).toContain("coord-2: is not responding, for 60 s. Start it again.");
  });

  it("never treats an unknown state as healthy or unhealthy", () => {
    const counts = (total: number, takeWork: number) => ({
      ...view(0).counts,
      total,
      takeWork,
      unknown: total - takeWork,
    });
    expect(line(composeHeadline({ view: view(0) }))).toBe("unknown: No nodes have reported yet");
    expect(line(composeHeadline({ view: view(2, { counts: counts(2, 0) }) }))).toBe(
      "unknown: No data from 2 nodes",
    );
    const some = { counts: counts(4, 3) };
    expect(line(composeHeadline({ view: view(4, { ...some, isSettled: false }) }))).toBe(
      "unknown: 3 of 4 nodes are usable, 1 is unknown",
    );
    expect(composeHeadline({ view: view(4, some) }).severity).toBe("ok");
  });

  it("is critical while something pauses training, and a warning until it resumes", () => {
    const gate = { state: "paused", reasons: ["nodes_offline:50%"], quietSeconds: null } as const;
    const headline = composeHeadline({ view: view(3, { gate }) });
    expect(headline.severity).toBe("critical");
    expect(headline.text).toBe("All 3 nodes are usable, training is paused");
    expect(composeHeadline({ view: view(3, { gate: { ...gate, quietSeconds: 0 } }) }).severity).toBe(
      "warning",
    );
  });

  it("is never better than the level of the score", () => {
    const withLevel = (level: "DEGRADED" | "CRITICAL") =>
      composeHeadline({ view: view(3, { score: { ...view(3).score, level } }) }).severity;
    expect([withLevel("DEGRADED"), withLevel("CRITICAL")]).toEqual(["warning", "critical"]);
  });

  it("begins with faults in the process's own connection", () => {
    const own = (kind: "no_leader" | "leader_silent", summary: string): OpenFault[] => [
      { ...createFault(kind, "cluster", summary), ageSeconds: 7 },
    ];
    expect(
      line(composeHeadline({ view: view(3), ownFaults: own("no_leader", "the cluster has no leader") })),
    ).toBe(
      "critical: The cluster has no leader. All 3 nodes are usable, 0 warnings".replace(", 0 warnings", ""),
    );
    const silent = composeHeadline({
      view: view(3),
      ownFaults: own("leader_silent", "the leader is silent"),
    });
    expect(line(silent)).toBe("ok: The leader is silent. All 3 nodes are usable");
  });

  it("names cluster-wide faults", () => {
    const summary = "2 expected nodes are missing or retired";
    const faults = [{ ...createFault("nodes_never_reported", "cluster", summary), ageSeconds: 0 }];
    const { severity, text } = composeHeadline({ view: view(3, { faults }) });
    expect(severity).toBe("warning");
    expect(text).toContain(`. ${summary}. Start the missing agents`);
  });
});

describe("without a usable node", () => {
  const drain = (node: string, since: number, alert: string | null = null): Drain => ({
    ...{ node, scheduler: "slurm", by: "", reason: "", since, alert, jobs: 0, jobIds: [] },
  });
  const removal = {
    ...createFault("node_out_of_service", "scheduler:slurm", "taken out of service"),
    ...{ id: "x", node: "b", state: "pending", explainedBy: null, acknowledged: null, silenced: null },
    since: 2,
  } as AlertRow;
  const firing = { ...removal, state: "firing" } as AlertRow;
  const silenced = { ...removal, silenced: { id: "s" } } as AlertRow;

  it.each([
    [[drain("a", 1), drain("b", 2)], [], "ok", "2 drained for planned work"],
    [[drain("a", 1), drain("b", 2, "x")], [], "critical", "1 drained for planned work, 1 drained for faults"],
    [[drain("a", 3), drain("b", 2, "x")], [], "ok", "1 drained for planned work, 1 drained for faults"],
    [[drain("a", 1)], [removal], "critical", "1 drained for planned work, 1 out of service in the scheduler"],
    [[drain("a", 1)], [firing], "critical", "1 drained for planned work, 1 out of service in the scheduler"],
    [[drain("a", 3)], [firing], "ok", "1 drained for planned work, 1 out of service in the scheduler"],
    [[drain("a", 1)], [silenced], "ok", "1 drained for planned work, 1 out of service in the scheduler"],
  ])(
    "states the cause, and is critical unless the last node left as planned (%#)",
    (drains, alerts, severity, cause) => {
      const counts = { total: 2, takeWork: 0, unknown: 0, gpus: 0, usableGpus: 0 };
      const headline = composeHeadline({
        view: view(2, { counts, recovery: { ...noRecovery, drains } }),
        alerts,
      });
      expect(line(headline)).toBe(`${severity}: 0 of 2 nodes are usable, ${cause}`);
    },
  );

  it("says that the cluster was scaled to zero", () => {
    expect(line(composeHeadline({ view: view(0, { nodeListRevision: 1 }) }))).toBe(
      "unknown: No nodes remain: all were scaled down or forgotten",
    );
  });
});
