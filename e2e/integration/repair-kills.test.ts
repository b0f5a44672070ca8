import { now } from "@ringrift/health-server/test-kit";
import { RingRiftError } from "@ringrift/protocol";
import { expect, test } from "vitest";
import { seededRandom } from "../harness/quiet/seeded-random.ts";
import { VirtualRepairs } from "../harness/recovery/virtual-repairs.ts";

const calls = ["drain", "save_evidence", "approve_reboot", "reboot", "validate", "compare", "undrain"];
const steps = ["wait", "evidence", "reboot", "validate", "undrain"];
const moments = [
  ...calls.flatMap((call) => [`before ${call}`, `after ${call}`]),
  ...steps.map((step) => `during ${step}`),
];
const kills = moments.flatMap((moment) => ["leader", "agent"].map((victim) => ({ moment, victim })));

/** One repair in which a process is killed at a given moment. After the first round, hosts also misbehave and more kills follow. */
async function killedRepair(
  run: number,
): Promise<{ readonly cluster: VirtualRepairs; readonly wasKilled: boolean }> {
  const random = seededRandom(run + 1);
  const { moment, victim } = kills[run % kills.length] ?? { moment: "", victim: "" };
  const isHard = run >= kills.length;
  // A leader that does not know the alert refuses to reboot, which ends the repair early.
  const losesAlerts = run >= 4 * kills.length;
  const cluster = new VirtualRepairs();
  const [node] = cluster.nodes;
  let wasKilled = false;
  Object.assign(node, {
    faultSince: now(),
    hasJob: true,
    hasStrayProcess: true,
    hasRebootCommand: random() < 0.5,
    isDiskless: random() < 0.5,
  });
  cluster.after(60 + random() * 600, () => Object.assign(node, { hasJob: false }));
  cluster.after(random() * 600, () => Object.assign(node, { hasStrayProcess: false }));
  const kill = (who: string): void =>
    who === "agent"
      ? node.killAgent()
      : cluster.killLeader([0, 1, 2, 1000][Math.floor(random() * 4)], losesAlerts);
  function misbehave(): void {
    if (random() < 0.3) node.outcome = random() < 0.5 ? "failed" : "could_not_test";
    node.isFixedByReboot = random() < 0.85;
    for (const who of ["leader", "leader", "agent"]) cluster.after(random() * 1200, () => kill(who));
    if (random() < 0.3) cluster.after(random() * 100, () => node.isTesting || node.powerCycle());
  }
  cluster.onCall = (call, phase) => {
    const current = call === "list" ? `during ${cluster.repair()?.steps.at(-1)?.step}` : `${phase} ${call}`;
    if (wasKilled || current !== moment) return;
    wasKilled = true;
    kill(victim);
    if (isHard) misbehave();
    const isToAgent =
      !["list", "drain", "undrain"].includes(call) && (call !== "reboot" || node.hasRebootCommand);
    if (victim === "agent" && isToAgent)
      throw new RingRiftError("The connection was lost.", { code: "NO_ANSWER" });
  };
  // A new leader needs a moment to rebuild a lost repair from the drain.
  const isOver = (): boolean =>
    cluster.slurm.isDrained(node.id)
      ? cluster.repair()?.state === "failed"
      : cluster.repair()?.state !== "running";
  try {
    await cluster.run(1800);
    await cluster.run(4 * 3600, isOver);
  } finally {
    await cluster.stop();
  }
  return { cluster, wasKilled };
}

const runs = process.env.SYSTEM_TEST_LONG ? 200 : 50;

test("repairs with a killed leader or agent never reboot twice, test beside a job or return an unvalidated node", async () => {
  let returned = 0;
  for (let run = 0; run < runs; run += 1) {
    const { cluster, wasKilled } = await killedRepair(run);
    const { moment = "", victim } = kills[run % kills.length] ?? {};
    const label = `seed ${run + 1}, ${victim} killed ${moment}: ${JSON.stringify(cluster.repair())}`;
    const isDrained = cluster.slurm.isDrained("gpu-1");
    expect(wasKilled, label).toBe(true);
    expect(cluster.nodes[0].violations, label).toEqual([]);
    // No node is left drained without an alert.
    expect(cluster.repair()?.state === "failed", label).toBe(isDrained);
    const losesReboot = moment === "after approve_reboot" || moment === "before reboot";
    if (run < kills.length && victim === "leader") expect(isDrained, label).toBe(losesReboot);
    returned += Number(!isDrained);
  }
  expect(returned).toBeGreaterThan(0.4 * runs);
});
