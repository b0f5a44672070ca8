import { member } from "@ringrift/cluster-state/test-kit";
import { alertCountText } from "@ringrift/presentation/internal";
import { createFault, type OpenFault } from "@ringrift/protocol";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { interceptHttp, now } from "../../sim/index.ts";
import { RecoveryServer, repairUntil } from "../recovery/server-recovery.test.kit.ts";

const repairs = "gpu_lost: { recovery: repair }";
const receivers = `receivers:
  chat: { type: webhook, target: "http://chat/", besideAlertmanager: true }
  pager: { type: webhook, target: "http://pager/", severity: critical, besideAlertmanager: true, waitForAutomation: true, deadline: 30m }
  oncall: { type: webhook, target: "http://oncall/", severity: critical, besideAlertmanager: true }
  alertmanager: { target: "http://alertmanager/", waitForAutomation: true }
  heartbeat: http://heartbeat/
`;

interface Scene {
  readonly server: RecoveryServer;
  /** The hosts that respond with an error. */
  readonly failing: Set<string>;
  /** The title and lines of each accepted notification, or the body of any other request. */
  sentTo(host: string): string[];
}

async function setUp(policy: string = repairs, leadsForSeconds: number = 600): Promise<Scene> {
  const requests: (readonly [string, string])[] = [];
  const failing = new Set<string>();
  const server = await RecoveryServer.create();
  onTestFinished(
    interceptHttp(async ({ hostname }, body) => {
      if (failing.has(hostname)) return 503;
      const { data } = (body ?? {}) as { data?: { title: string; lines: string[]; command: string | null } };
      requests.push([
        hostname,
        data ? [data.title, ...data.lines, `$ ${data.command}`].join("\n") : JSON.stringify(body),
      ]);
      return 200;
    }),
  );
  server.server.loadRules(`${receivers}faults:\n  ${policy}\n`);
  await server.tick(leadsForSeconds);
  return { server, failing, sentTo: (host) => requests.flatMap(([to, text]) => (to === host ? text : [])) };
}

/** With the delay of an Xid. */
function loseGpu(node: RecoveryServer["node"]): void {
  node.loseGpu();
  node.report({ faults: node.health().faults.map((fault) => ({ ...fault, alertAfterSeconds: 10 })) });
}

async function withLostGpu(...settings: Parameters<typeof setUp>): Promise<Scene> {
  const scene = await setUp(...settings);
  loseGpu(scene.server.node);
  await scene.server.tick(2, 10);
  return scene;
}

/** The repair stays at its first steps. */
async function withRunningJob(): Promise<Scene> {
  const scene = await setUp();
  scene.server.slurm.jobs.set("gpu-1", ["7"]);
  loseGpu(scene.server.node);
  await scene.server.tick(2, 10);
  return scene;
}

/** The first lines of `ringrift status` and `ringrift alerts`. */
function summaryOf({ overview }: RecoveryServer): string {
  return `${overview.live(null).headline.title}. ${alertCountText(overview.alerts() ?? []).text}`;
}

describe("an automatic repair", () => {
  it("is announced to chat, pages nobody, and closes as repaired once the node is back in service", async () => {
    const { server, sentTo } = await withLostGpu();
    expect(sentTo("chat")).toEqual([
      expect.stringMatching(/automatic repair .*To stop it.*ringrift drain gpu-1.*\$ null$/s),
    ]);
    expect(server.overview.live(null).needs).toMatchObject([{ automation: { isHandling: true } }]);
    expect(server.overview.live(null).headline.title).toContain("1 handled by automation");
    expect(alertCountText(server.overview.alerts() ?? []).text).toBe("Automation is handling it.");
    await repairUntil(server, 4);
    expect(server.overview.alerts()).toMatchObject([{ state: "firing", automation: { isHandling: true } }]);
    await repairUntil(server, 5);
    await server.tick(10, 15);
    expect(sentTo("chat")[1]).toMatch(/Repaired: .*passed its validation.*The node is in service in Slurm/s);
    expect(sentTo("pager")).toEqual([]);
    expect(sentTo("alertmanager").join()).not.toContain("GpuLost");
  });

  it("that fails its validation pages with the reason, and is never called repaired", async () => {
    const { server, sentTo } = await withLostGpu();
    await repairUntil(server, 4);
    server.node.finishValidation("failed");
    await server.tick(10, 20);
    expect(sentTo("pager")).toEqual([
      expect.stringMatching(/^CRITICAL.*repair failed at the validate step/s),
    ]);
    expect(sentTo("pager")[0]).not.toMatch(/reboot it|ringrift repair/i);
    expect(sentTo("alertmanager").at(-1)).toMatch(/RepairFailed.*repair failed at the validate step/);
    await server.request("POST", "nodes/gpu-1/drain", { reason: "vendor ticket", confirmed: true });
    await server.tick(10, 15);
    expect(sentTo("pager")[1]).toMatch(
      /Removed: .*the repair failed at the validate step.*still out of service.*vendor ticket/s,
    );
    expect(sentTo("chat").join()).not.toContain("Repaired");
  });

  it("keeps the alert of a fault that clears before the reboot, so that a later failure still pages", async () => {
    const { server, sentTo } = await withLostGpu();
    server.node.recover();
    await repairUntil(server, 3);
    server.node.boot();
    await repairUntil(server, 4);
    server.node.finishValidation("failed");
    await server.tick(10, 6);
    expect(sentTo("pager")).toEqual([expect.stringContaining("repair failed")]);
  });

  it("pages if it fails, although its reboot cleared the fault before the alert fired", async () => {
    const { server, sentTo } = await setUp();
    server.node.loseGpu();
    await repairUntil(server, 4, 4);
    expect(server.overview.alerts()).toMatchObject([{ state: "pending" }]);
    server.node.finishValidation("failed");
    await server.tick(10, 6);
    expect(sentTo("pager")).toEqual([expect.stringContaining("repair failed")]);
  });

  it("pages at the deadline, which a leader change does not move", async () => {
    const { server, sentTo } = await withLostGpu();
    await repairUntil(server, 4);
    await server.tick(60, 15);
    server.elect("server-2");
    server.elect();
    await server.tick(60, 13);
    expect(sentTo("pager")).toEqual([]);
    expect(summaryOf(server)).toMatch(/1 handled by automation.*Automation is handling it/);
    await server.tick(30, 5);
    expect(summaryOf(server)).not.toMatch(/automation/i);
    expect(sentTo("pager")).toEqual([expect.stringContaining("within its deadline of 30 min")]);
    expect(sentTo("pager")[0]).toMatch(/Find out what automation is waiting for.*\$ ringrift node gpu-1$/s);
    expect(sentTo("alertmanager").join()).not.toContain("GpuLost");
  });

  it("pages when automation is paused, even if it is resumed before the pager accepts", async () => {
    const { server, sentTo, failing } = await withLostGpu();
    failing.add("pager");
    await server.request("POST", "automation/pause");
    await server.tick(2, 2);
    await server.request("POST", "automation/resume");
    await server.tick(2, 2);
    failing.clear();
    await server.tick(10, 4);
    expect(sentTo("pager")).toEqual([
      expect.stringMatching(/Automation is paused.*ringrift automation resume/),
    ]);
    expect(sentTo("alertmanager").at(-1)).toContain("GpuLost");
  });

  it("stays open for a pager that starts to wait for automation after it was paged", async () => {
    const { server, sentTo } = await withLostGpu();
    const waiting = receivers.replace(
      '"http://oncall/",',
      '"http://oncall/", waitForAutomation: true, remind: 5m,',
    );
    server.server.loadRules(`${waiting}faults:\n  ${repairs}\n`);
    await server.tick(60, 6);
    expect(sentTo("oncall")).toHaveLength(2);
    await repairUntil(server, 5);
    await server.tick(10, 15);
    expect([sentTo("oncall")[0], sentTo("oncall").at(-1)]).toEqual([
      expect.stringMatching(/^CRITICAL gpu-1/),
      expect.stringMatching(/^RESOLVED gpu-1.*Repaired/s),
    ]);
  });

  it("pages when an operator takes over its drain", async () => {
    const { server, sentTo } = await withLostGpu();
    await server.request("POST", "nodes/gpu-1/drain", { reason: "hold", confirmed: true });
    await server.tick(2, 5);
    expect(sentTo("pager")).toEqual([expect.stringContaining("that it has not drained itself (hold)")]);
  });

  it("that an operator has continued keeps its alert open, and handles no further fault", async () => {
    const { server, sentTo } = await withLostGpu(`${repairs}\n  gpu_needs_reset: { recovery: repair }`);
    await repairUntil(server, 4);
    server.node.finishValidation("failed");
    await server.tick(10, 3);
    expect(await server.request("POST", "nodes/gpu-1/repair", { confirmed: true })).toMatchObject({
      changed: true,
    });
    server.node.report({
      faults: [{ ...createFault("gpu_needs_reset", "gpu:2", "GPU 2 is stuck"), ageSeconds: 0 }],
    });
    await server.tick(10, 15);
    expect(sentTo("pager").at(-1)).toMatch(/GPU 2 is stuck.*An operator has started a repair/s);
    expect(sentTo("chat").join()).not.toMatch(/RESOLVED gpu-1: GPU 5/);
    await server.tick(600, 8);
    expect(server.overview.recovery().repairs).toMatchObject([
      { state: "failed", manual: expect.anything() },
    ]);
    expect(JSON.stringify(server.overview.alerts())).not.toContain("An operator has started a repair");
  });

  it("waits for one new leader's reboot delay without paging, but not for repeated ones", async () => {
    const { server, sentTo } = await withLostGpu(repairs, 10);
    await server.tick(10, 50);
    expect([server.slurm.isDrained("gpu-1"), sentTo("pager")]).toEqual([true, []]);
    expect(server.overview.alerts()).toMatchObject([{ condition: { name: "stranded" } }]);
    expect(summaryOf(server)).not.toMatch(/automation/i);
    server.elect("server-2");
    server.elect();
    await server.tick(10, 25);
    expect(sentTo("pager")).toEqual([
      expect.stringMatching(
        /stalled.*after a leader change.*not advanced for over 5 min.*\$ ringrift repair gpu-1/s,
      ),
    ]);
  });

  it("that was announced but does not start is corrected for every receiver, once", async () => {
    const { server, sentTo } = await withRunningJob();
    await server.request("POST", "automation/pause");
    await server.tick(10, 9);
    await server.request("POST", "automation/resume");
    await server.tick(10, 3);
    await server.request("POST", "automation/pause");
    await server.tick(10, 9);
    expect(sentTo("chat")).toEqual([
      expect.stringMatching(/automatic repair .*To stop it/s),
      expect.stringMatching(/Automation is not handling this alert.*Automation is paused/s),
    ]);
    expect(sentTo("pager")).toHaveLength(1);
  });

  it("that resumes before its correction is sent needs none, until it is abandoned again", async () => {
    const { server, sentTo } = await withRunningJob();
    await server.request("POST", "automation/pause");
    await server.tick(2, 5);
    await server.request("POST", "automation/resume");
    await server.tick(10, 9);
    expect(sentTo("chat")).toEqual([expect.stringMatching(/automatic repair .*To stop it/s)]);
    await server.request("POST", "automation/pause");
    await server.tick(10, 15);
    expect(sentTo("chat").slice(1)).toEqual([
      expect.stringMatching(/Automation is not handling this alert.*Automation is paused/s),
    ]);
    expect(sentTo("pager")).toHaveLength(1);
  });

  it.each([
    ["automation/pause", undefined],
    ["nodes/gpu-1/undrain", {}],
  ])("that is abandoned by %s is corrected for every receiver, once", async (path, body) => {
    const { server, sentTo } = await setUp();
    server.slurm.jobs.set("gpu-1", ["7"]);
    loseGpu(server.node);
    await server.tick(10, 9);
    expect(server.overview.recovery().repairs).toMatchObject([{ state: "running" }]);
    expect(await server.request("POST", path, body)).toMatchObject({ status: 200 });
    await server.tick(10, 30);
    expect(sentTo("chat")).toEqual([
      expect.stringMatching(/automatic repair .*To stop it/s),
      expect.stringContaining("Automation is not handling this alert"),
    ]);
    expect(sentTo("pager")).toHaveLength(1);
  });

  it("that fails is reported to chat only by the alert of its failure", async () => {
    const { server, sentTo } = await withLostGpu();
    await repairUntil(server, 4);
    server.node.finishValidation("failed");
    await server.tick(10, 20);
    expect(sentTo("chat").slice(1)).toEqual([expect.stringMatching(/^CRITICAL.*repair failed/)]);
  });

  it("that fails is corrected once for a receiver that gets no warnings", async () => {
    const { server, sentTo } = await withLostGpu();
    await repairUntil(server, 4);
    server.node.finishValidation("failed");
    await server.tick(10, 40);
    expect(sentTo("oncall")).toEqual([
      expect.stringMatching(/automatic repair .*To stop it/s),
      expect.stringMatching(/^CRITICAL.*repair failed at the validate step/s),
    ]);
  });

  it("that fails is corrected once although the leader changes", async () => {
    const { server, sentTo } = await withLostGpu();
    await repairUntil(server, 4);
    server.node.finishValidation("failed");
    await server.tick(5, 2);
    server.elect("server-2");
    server.elect();
    await server.tick(10, 40);
    expect(sentTo("oncall").slice(1)).toEqual([expect.stringContaining("repair failed")]);
    expect(sentTo("pager")).toHaveLength(1);
  });

  it("gives the true reason when a fault keeps returning after it", async () => {
    const { server, sentTo } = await withLostGpu();
    for (const _ of [1, 2]) {
      server.node.orders.length = server.slurm.calls.length = server.node.reboots = 0;
      await repairUntil(server, 5);
      await server.tick(10, 3);
      loseGpu(server.node);
      await server.tick(2, 10);
    }
    await server.tick(10, 8);
    expect(sentTo("pager").join()).toMatch(/returned soon after its repair/);
    expect(sentTo("pager").join()).not.toMatch(/predates|overdue/);
  });

  it("pages after 3 minutes if the scheduler does not respond", async () => {
    const { server, sentTo } = await setUp();
    vi.spyOn(server.slurm, "drains").mockRejectedValue(new Error("Unreachable."));
    await server.tick(10, 2);
    loseGpu(server.node);
    await server.tick(5, 35);
    expect(sentTo("pager")).toEqual([]);
    await server.tick(5, 4);
    expect(sentTo("pager")).toEqual([expect.stringContaining("has not happened within 3 min")]);
  });

  it("pages for a second node, which a safety limit keeps undrained", async () => {
    const { server, sentTo } = await withLostGpu();
    loseGpu(server.peer);
    await server.tick(2, 10);
    expect(sentTo("pager")).toEqual([expect.stringMatching(/^CRITICAL gpu-2: .*Limit reached/s)]);
    expect(sentTo("pager")[0]).not.toContain("gpu-1");
    expect(server.overview.notifications().map(({ node }) => node)).toEqual(["gpu-1", "gpu-2"]);
  });
});

it.each([
  ["gpu_lost: { recovery: act }", /drained automatically.*automatic repair/],
  ["gpu_lost: { recovery: advise }", /No automatic drain or repair is enabled/],
])("with %s, the pager gets the alert immediately, with the reason", async (policy, reason) => {
  const { sentTo } = await withLostGpu(policy);
  expect(sentTo("pager")).toEqual([expect.stringMatching(reason)]);
});

it("pages immediately for a fault that needs an inspection, although its policy is repair", async () => {
  const { server, sentTo } = await setUp("hardware_error: { recovery: repair }");
  const fault = createFault("hardware_error", "node", "Uncorrectable memory error");
  server.node.report({ faults: [{ ...fault, ageSeconds: 60 }] });
  await server.tick(2, 5);
  expect(sentTo("pager")).toEqual([expect.stringContaining("needs an inspection")]);
});

it("pages immediately for a node's third drain in 28 days, while its job is still running", async () => {
  const { server, sentTo } = await setUp();
  const past = [{ node: "gpu-1", drainedAt: [now() - 90_000, now() - 9000], backAt: null, byPerson: false }];
  server.overview.setRecovery({ ...server.overview.recovery(), past }, []);
  server.slurm.jobs.set("gpu-1", ["7"]);
  loseGpu(server.node);
  await server.tick(2, 10);
  expect(sentTo("pager")).toEqual([expect.stringContaining("This is drain 3 in 28 days")]);
  server.slurm.jobs.clear();
  await server.tick(10, 60);
  expect(sentTo("chat")).toHaveLength(1);
  expect(sentTo("chat")[0]).not.toMatch(/ringrift repair|reboot the node|reboot it/i);
  expect(server.node.reboots).toBe(0);
});

it("says that a fault has recurred, and rewords the advice for a recurrence", async () => {
  const { server, sentTo } = await setUp("gpu_lost: { recovery: advise }");
  const action = "Drain the node. If the fault recurs, have the GPU inspected.";
  const fault = (subject: string): OpenFault => ({
    ...createFault("gpu_lost", subject, "GPU lost", { action }),
    ageSeconds: 0,
  });
  for (const subject of ["gpu:1", "gpu:2", "gpu:1"]) {
    server.node.report({ faults: [fault(subject)] });
    await server.tick(10, 9);
    server.node.recover();
    await server.tick(600, 6);
  }
  const firing = sentTo("chat").filter((text) => text.startsWith("CRITICAL"));
  expect(firing.map((text) => text.includes("has recurred"))).toEqual([false, false, true]);
  expect(firing[2]).toMatch(/Because the fault recurred, have the GPU inspected.*2 alerts in 28 days/s);
});

it.each([
  [true, /Removed: The error has expired/],
  [undefined, /Recovered/],
])("closes a fault with isExpiring %s truthfully", async (isExpiring, outcome) => {
  const { server, sentTo } = await setUp();
  const fault = { ...createFault("gpu_error", "gpu:1", "Xid 63 on GPU 1"), ageSeconds: 600 };
  for (const faults of [[fault], [{ ...fault, isExpiring }], []]) {
    server.node.report({ faults });
    await server.tick(10, 15);
  }
  expect(sentTo("chat")).toEqual([expect.any(String), expect.stringMatching(outcome)]);
});

describe("a resolved notification", () => {
  it("says that its node has gone offline in the meantime", async () => {
    const { server, sentTo } = await setUp("gpu_lost: { recovery: advise }");
    loseGpu(server.peer);
    await server.tick(2, 10);
    server.peer.recover();
    await server.tick(2, 10);
    server.others[0] = member("gpu-2", { link: "down" });
    for (let step = 0; step < 12; step += 1) await server.step(10, () => server.report("gpu-1", {}));
    expect(sentTo("chat").at(-1)).toMatch(
      /^RESOLVED gpu-2: .*, but the node is offline\n.*\nThe node is now offline\.\nRecovered/,
    );
  });

  it("says that its fault has returned in the meantime", async () => {
    const { server, sentTo } = await withLostGpu("gpu_lost: { recovery: advise }");
    server.node.recover();
    await server.tick(2, 10);
    loseGpu(server.node);
    await server.tick(2, 10);
    expect(sentTo("chat")[1]).toMatch(/Recovered.*The fault has since returned/s);
  });
});

describe("a recurring fault", () => {
  /** The fault has returned once, so its alert stays open for 10 minutes after it clears. */
  async function flapAfter(isAcknowledged: boolean, ...pausesSeconds: number[]) {
    const { server, sentTo } = await withLostGpu("gpu_lost: { recovery: advise }");
    const flap = async (seconds: number): Promise<void> => {
      server.node.recover();
      await server.tick(10, seconds / 10);
      loseGpu(server.node);
      await server.tick(2, 10);
    };
    await flap(30);
    const id = server.overview.alerts()?.[0]?.id;
    if (isAcknowledged) await server.request("POST", `alerts/${id}/ack`, { reason: "reseated" });
    const before = sentTo("pager").length;
    for (const seconds of pausesSeconds) await flap(seconds);
    return { server, sentTo, id, alerts: server.overview.alerts(), sent: sentTo("pager").slice(before) };
  }

  it("pages once as a new alert if it was acknowledged and then absent for 5 minutes", async () => {
    const { id, alerts, sent } = await flapAfter(true, 360, 360, 60);
    expect(sent).toEqual([
      expect.stringMatching(/Removed: The fault returned after 6 min/),
      expect.stringMatching(/^CRITICAL gpu-1: GPU 5/),
    ]);
    expect(sent[1]).toContain("The fault has recurred: 3 alerts");
    expect(alerts).toMatchObject([{ state: "firing", acknowledged: null }]);
    expect(alerts?.[0]?.id).not.toBe(id);
  });

  it.each([
    [false, /^CRITICAL gpu-1.*The fault has cleared/s],
    [true, /^CRITICAL gpu-1(?!.*cleared)/s],
  ])("is described to a new receiver as it is now (present: %s)", async (isPresent, expected) => {
    const { server, sentTo } = await flapAfter(false);
    if (!isPresent) server.node.recover();
    await server.tick(10, 6);
    await server.request("POST", "receivers", {
      type: "webhook",
      name: "new",
      target: "http://new/",
      besideAlertmanager: true,
    });
    await server.tick(2, 5);
    expect(sentTo("new")).toEqual([expect.stringMatching(expected)]);
  });

  it.each([
    [true, 240],
    [false, 360],
  ])("stays one quiet alert (acknowledged: %s) across pauses of %d s", async (isAcknowledged, seconds) => {
    const { id, alerts, sent } = await flapAfter(isAcknowledged, seconds, seconds);
    expect([alerts?.map((alert) => alert.id), sent]).toEqual([[id], []]);
  });
});

describe("the heartbeat", () => {
  async function pingsIn(minutes: number, { server, sentTo }: Scene): Promise<number> {
    const before = sentTo("heartbeat").length;
    await server.tick(20, 3 * minutes);
    return sentTo("heartbeat").length - before;
  }

  it.each(["pager", "alertmanager"])(
    "stops while %s fails to accept a critical alert, and resumes",
    async (host) => {
      const scene = await setUp("gpu_lost: { recovery: advise }");
      scene.failing.add(host);
      loseGpu(scene.server.node);
      expect(await pingsIn(9, scene)).toBeGreaterThan(5);
      await pingsIn(3, scene);
      if (host === "pager") {
        scene.server.elect("server-2");
        scene.server.elect();
      }
      expect(await pingsIn(5, scene)).toBe(0);
      expect(JSON.stringify(await scene.server.request("GET", "receivers"))).toContain(
        `critical notifications to ${host} have`,
      );
      scene.failing.clear();
      expect(await pingsIn(3, scene)).toBeGreaterThan(0);
    },
  );

  it("continues while only a warning is undelivered", async () => {
    const scene = await setUp();
    scene.failing.add("chat").add("alertmanager");
    scene.server.node.report({
      faults: [{ ...createFault("gpu_error", "gpu:1", "Xid 63"), ageSeconds: 600 }],
    });
    await pingsIn(12, scene);
    expect(await pingsIn(3, scene)).toBeGreaterThan(0);
  });
});

it("validates the deadline of a receiver that waits for automation", async () => {
  const server = await RecoveryServer.create();
  const add = (more: object): Promise<object> =>
    server.request("POST", "receivers", { type: "webhook", target: "http://pager/", ...more });
  expect(await add({ waitForAutomation: true })).toMatchObject({ receivers: [{ deadlineSeconds: 3600 }] });
  expect(await add({ deadlineSeconds: 600 })).toMatchObject({ status: 400 });
  expect(await add({ waitForAutomation: true, deadlineSeconds: 5 })).toMatchObject({ status: 400 });
  expect(await add({ type: "heartbeat", waitForAutomation: true })).toMatchObject({ status: 400 });
});
