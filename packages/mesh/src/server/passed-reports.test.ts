import type { Link } from "@ringrift/mesh-link/internal";
import type { NodeReport } from "@ringrift/protocol";
import type { Frame, PeerIdentity } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { PassedReports } from "./passed-reports.ts";

/** What a test needs of a link, with what was sent on it. */
function link(peer: Partial<PeerIdentity>): Link & { readonly sent: (Frame | "report")[]; hasGap: boolean } {
  const sent: (Frame | "report")[] = [];
  const fake = {
    sent,
    hasGap: false,
    peer: { voter: null, instance: "first", ...peer },
    send: (frame: Frame) => sent.push(frame) > 0,
    sendMessage: () => sent.push("report") > 0,
    takeGap: () => {
      const had = fake.hasGap;
      fake.hasGap = false;
      return had;
    },
  };
  return fake as unknown as ReturnType<typeof link>;
}

const report = (full: boolean): NodeReport => ({
  full,
  seq: 1,
  sentAt: 1,
  version: "1",
  startedAt: 1,
  checks: [],
});

describe("a server that passes on reports asks an agent for its full one", () => {
  let now = 0;
  const set = (server: Link): PassedReports => {
    now = 1_000_000;
    return new PassedReports({ heartbeatMs: 1_000, links: { servers: () => [server] }, now: () => now });
  };
  const asked = ({ sent }: { readonly sent: readonly (Frame | "report")[] }): number =>
    sent.filter((frame) => frame !== "report" && frame.type === "want_report").length;

  it("for a server that has only what changed, once agents had the time to connect to it", () => {
    const [agent, server] = [link({ nodeId: "gpu-1" }), link({ nodeId: "server-2", voter: "v2" })];
    const passed = set(server);
    passed.pass(agent, report(false), "");
    now += 10_000;
    passed.pass(agent, report(false), "");
    expect(asked(agent)).toBe(0);
    now += 1;
    passed.pass(agent, report(false), "");
    expect(asked(agent)).toBe(1);
    passed.pass(agent, report(true), "");
    passed.pass(agent, report(false), "");
    expect(asked(agent)).toBe(1);
    expect(server.sent).toHaveLength(5);
  });

  it("not for one that the agent reports to itself", () => {
    const [agent, server] = [link({ nodeId: "gpu-1" }), link({ nodeId: "server-2", voter: "v2" })];
    const passed = set(server);
    passed.passedBy(server, "gpu-1");
    now += 60_000;
    passed.pass(agent, report(false), "");
    expect(asked(agent)).toBe(0);
  });

  it("again for one that missed reports", () => {
    const agent = link({ nodeId: "gpu-1" });
    const server = link({ nodeId: "server-2", voter: "v2" });
    const passed = set(server);
    passed.pass(agent, report(true), "");
    server.hasGap = true;
    passed.pass(agent, report(false), "");
    now += 10_001;
    passed.pass(agent, report(false), "");
    expect(asked(agent)).toBe(1);
  });
});

describe("a server that is connected to the agent itself", () => {
  const connected = { member: "gpu-1", state: "alive", heardMsAgo: 100, closedMsAgo: null } as const;
  function start() {
    const [agent, server] = [link({ nodeId: "gpu-1" }), link({ nodeId: "server-2", voter: "v2" })];
    let now = 0;
    const passed = new PassedReports({
      heartbeatMs: 1_000,
      links: { servers: () => [server] },
      now: () => now,
    });
    passed.observedBy(server, [connected]);
    now = 60_000;
    return { agent, server, passed };
  }

  it("is relayed faults and full reports, but not routine reports", () => {
    const { agent, server, passed } = start();
    passed.pass(agent, { ...report(false), gpus: [] }, "");
    expect(server.sent).toEqual([]);
    passed.pass(agent, { ...report(false), faults: [] }, "");
    passed.pass(agent, report(true), "");
    expect([agent.sent, server.sent]).toEqual([[], ["report", "report"]]);
  });

  it.each([{ closedMsAgo: 0 }, { heardMsAgo: null }])(
    "needs all reports and a full one after %o",
    (change) => {
      const { agent, server, passed } = start();
      passed.observedBy(server, [{ ...connected, ...change }]);
      passed.pass(agent, report(false), "");
      expect([agent.sent, server.sent]).toEqual([[{ type: "want_report" }], ["report"]]);
    },
  );
});
