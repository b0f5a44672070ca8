import { createHost, type Host } from "@ringrift/api/test-kit";
import { lostGpu, member, start } from "@ringrift/cluster-state/test-kit";
import { applyProposal, proposalText } from "@ringrift/decisions/internal";
import { needsAttention } from "@ringrift/presentation/internal";
import type { GpuStatus, NodeReport } from "@ringrift/protocol";
import { noRecovery } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";

const gpu: GpuStatus = {
  index: 0,
  uuid: "GPU-1",
  busId: "00000000:3B:00.0",
  name: "H100",
  state: "healthy",
  reason: "",
  utilizationRatio: 0,
  memoryUsedBytes: 0,
  memoryTotalBytes: 80e9,
  temperatureCelsius: 41,
  powerWatts: null,
};

/** A new cluster of nodes n0, n1 and so on, with one GPU each. */
class Cluster {
  host: Host = createHost({ members: [] });
  readonly reports = new Map<string, Partial<NodeReport>>();
  readonly stoppedAt = new Map<string, number>();
  #unlisted: readonly string[] = [];
  readonly #ids: readonly string[];
  #now = 0;

  constructor(size: number) {
    this.#ids = Array.from({ length: size }, (_, index) => `n${index}`);
    this.run(10);
  }

  run(seconds: number): this {
    for (const end = this.#now + seconds; this.#now < end; ) {
      this.#now += 10;
      this.host.mesh.members = this.#ids.flatMap((id) => {
        const at = this.stoppedAt.get(id);
        if (at === undefined) return member(id);
        return this.#unlisted.includes(id)
          ? []
          : member(id, { link: "left", lastSeenSeconds: this.#now - at });
      });
      for (const id of this.#ids)
        if (!this.stoppedAt.has(id)) this.host.report(id, { gpus: [gpu], ...this.reports.get(id) });
      this.host.at(this.#now);
    }
    return this;
  }

  stop(...ids: string[]): this {
    for (const id of ids) this.stoppedAt.set(id, this.#now);
    return this;
  }

  drain(state: string | undefined, ...ids: string[]): this {
    const drain = { scheduler: "slurm", by: "", reason: "", since: null, alert: null, jobs: 0 } as const;
    const drains = ids.map((node) => ({ ...drain, node, state, jobIds: [] }));
    this.host.overview.setRecovery({ ...noRecovery, drains }, []);
    return this;
  }

  decide(proposal: Parameters<typeof proposalText>[0]): void {
    const value = applyProposal("", proposalText(proposal));
    this.host.overview.onMeshEvent({ type: "agreed", agreed: { value, stamp: "1.1", confirmed: true } });
  }

  acknowledge(): void {
    const alerts = this.status.alerts.filter(needsAttention).map(({ id }) => id);
    this.decide({ type: "acknowledge", alerts, by: "anna", reason: "", at: start });
  }

  restartServer(): this {
    this.#unlisted = [...this.stoppedAt.keys()];
    this.host = createHost({
      saved: this.host.overview.toSave(),
      members: [],
      startedAtSeconds: start + this.#now,
    });
    return this;
  }

  get status(): ReturnType<Host["overview"]["status"]> {
    return this.host.overview.status();
  }

  get unhandled(): string[] {
    return this.status.alerts
      .filter(needsAttention)
      .map(({ severity, summary }) => `${severity}: ${summary}`);
  }

  get events(): string[] {
    return this.host.names().filter((name) => /^(ALERT_|PIPELINE_)/.test(name));
  }
}

const three = ["n0", "n1", "n2"];
const group = (share: string): string[] => [`critical: ${share} nodes shut down and did not return`];

describe("nodes that shut down cleanly", () => {
  it("stay in the totals, lower the score after 1 minute and raise one alert after 4, without a pause", () => {
    const cluster = new Cluster(4).stop(...three).run(60);
    expect(cluster.status).toMatchObject({
      score: 70,
      counts: { total: 4, takeWork: 1, gpus: 4, usableGpus: 1 },
      headline: { severity: "warning", title: "1 of 4 nodes are usable, 3 are shut down" },
    });
    expect(cluster.host.overview.summary().gpus.total).toBe(4);
    expect(cluster.run(170).unhandled).toEqual([]);
    for (const seconds of [10, 1000]) {
      expect(cluster.run(seconds).unhandled).toEqual(group("3 of 4"));
      expect(cluster.status.nodes[0]?.faults).toMatchObject([{ kind: "node_not_back" }]);
      expect(cluster.status.headline).toMatchObject({
        severity: "critical",
        title: "3 of 4 nodes need attention",
      });
    }
    for (const id of three) cluster.run(20).stoppedAt.delete(id);
    expect(cluster.run(10).events).toEqual(["ALERT_FIRING", "ALERT_RESOLVED"]);
    expect(cluster.status.headline.severity).toBe("ok");
  });

  it("share one alert when they stop minutes apart", () => {
    const cluster = new Cluster(4);
    for (const id of three) cluster.stop(id).run(300);
    expect([cluster.unhandled, cluster.events]).toEqual([group("3 of 4"), ["ALERT_FIRING"]]);
  });

  it("raise nothing while all agents restart, and an alert if none returns", () => {
    const cluster = new Cluster(2).stop("n0", "n1").run(50);
    expect(cluster.status).toMatchObject({ headline: { severity: "ok" }, alerts: [] });
    expect([cluster.run(400).unhandled, cluster.events]).toEqual([group("2 of 2"), ["ALERT_FIRING"]]);
  });

  it("are unknown, not critical, while the whole cluster starts again", () => {
    const cluster = new Cluster(1).stop("n0").run(100).restartServer();
    expect(cluster.run(20).status.headline.severity).toBe("unknown");
    expect(cluster.run(60).status.headline.severity).toBe("critical");
  });

  it("have 15 minutes to reboot if they are under 10% of the cluster", () => {
    const cluster = new Cluster(31).stop(...three);
    expect(cluster.run(890).unhandled).toEqual([]);
    expect(cluster.run(10).unhandled).toEqual(group("3 of 31"));
  });

  it.each([
    [undefined, []],
    ["rebooting", []],
    ["down", ["ALERT_FIRING"]],
  ])("with a drain in scheduler state %s raise %j", (state, events) => {
    expect(
      new Cluster(4)
        .drain(state, ...three)
        .stop(...three)
        .run(1000).events,
    ).toEqual(events);
  });

  it("do not recover by being drained afterward", () => {
    const cluster = new Cluster(4)
      .stop(...three)
      .run(300)
      .drain(undefined, ...three);
    expect(cluster.run(100).unhandled).toEqual(group("3 of 4"));
  });

  it("resolve as removed when they are forgotten", () => {
    const cluster = new Cluster(4).stop(...three).run(300);
    cluster.host.overview.orchestrator.forget(three);
    const { alerts, counts } = cluster.run(10).status;
    expect([alerts.find(({ node }) => node === null)?.resolution, counts.total]).toEqual(["removed", 1]);
  });

  it("leave a warning for the last node that stays away", () => {
    const cluster = new Cluster(4).stop("n0", "n1").run(300);
    cluster.stoppedAt.delete("n0");
    expect(cluster.run(90).unhandled).toEqual(["warning: agent stopped and not restarted"]);
  });

  it.each([
    ["n0,n1,n2", []],
    ["n0", group("3 of 4")],
  ])("with a silence for %s need attention for %j", (node, unhandled) => {
    const cluster = new Cluster(4);
    cluster.decide({
      type: "silence",
      id: "abcd",
      node,
      by: "anna",
      reason: "",
      at: start,
      until: start + 3600,
    });
    expect(cluster.stop(...three).run(300).unhandled).toEqual(unhandled);
  });

  it("are not hidden by the acknowledgement of an earlier shutdown", () => {
    const cluster = new Cluster(8).stop(...three).run(300);
    cluster.acknowledge();
    expect(cluster.stop("n3", "n4", "n5", "n6").run(240).unhandled).toEqual(group("4 of 8"));
  });

  it.each([
    [100, ["ALERT_FIRING"]],
    [300, []],
  ])("keep their GPUs and their deadline when the server restarts after %d s", (seconds, events) => {
    const cluster = new Cluster(4)
      .stop(...three)
      .run(seconds)
      .restartServer()
      .run(140);
    expect([cluster.unhandled, cluster.events]).toEqual([group("3 of 4"), events]);
    expect(cluster.status.counts).toMatchObject({ total: 4, gpus: 4 });
  });
});

describe("a critical alert whose fault is no longer reported", () => {
  it.each<[string, (cluster: Cluster) => unknown]>([
    ["has just shut down", (cluster) => cluster.stop("n0")],
    ["has a warning for not returning", (cluster) => cluster.stop("n0").run(1000)],
    ["is starting", ({ reports }) => reports.set("n0", { startedAt: 1, pendingChecks: ["gpu"] })],
  ])("keeps every view critical until it is acknowledged, if its node %s", (_, change) => {
    const cluster = new Cluster(4);
    cluster.reports.set("n0", { state: "unhealthy", faults: [lostGpu] });
    change(cluster.run(30));
    const { overview } = cluster.run(10).host;
    const follower = createHost({ id: "server-2", members: [] });
    follower.mesh.isLeader = false;
    const view = overview.leaderView();
    if (view !== null) follower.overview.onMeshEvent({ type: "view", view });
    for (const server of [overview, follower.overview]) {
      expect(server.status().headline).toMatchObject({
        severity: "critical",
        title: "1 of 4 nodes needs attention",
      });
      expect(server.live(null).needs[0]?.fault.kind).toBe("gpu_lost");
    }
    for (const node of [
      cluster.status.nodes[0],
      overview.nodes()[0],
      overview.node("n0"),
      overview.shownFleet()[0],
    ])
      expect(node?.faults[0]).toMatchObject({ kind: "gpu_lost", severity: "critical" });
    expect(overview.nodePage("n0")?.needs[0]?.fault.kind).toBe("gpu_lost");
    cluster.acknowledge();
    expect(cluster.status.headline.severity).toBe("ok");
  });
});
