import { createHost, type Host } from "@ringrift/api/test-kit";
import { member, start } from "@ringrift/cluster-state/test-kit";
import { createFault } from "@ringrift/protocol";
import { noRecovery, type Repair, type RepairStep } from "@ringrift/protocol/internal";
import { noRules } from "@ringrift/rules/internal";
import { expect, it } from "vitest";

function setRepair({ overview }: Host, state: Repair["state"], step: RepairStep["step"]): void {
  const rebootAt = step === "evidence" ? undefined : start;
  const last = {
    step,
    state: state === "running" ? "running" : "failed",
    at: start,
    detail: "The cause.",
  } as const;
  overview.setRecovery(
    { ...noRecovery, repairs: [{ node: "a", alert: "1", kind: "gpu_lost", state, rebootAt, steps: [last] }] },
    [],
  );
}

const notified = ({ overview }: Host): string[] => overview.notifications().map(({ kind }) => kind);

it.each([{ link: "down" }, { link: "left" }, { link: "down", hostAnswers: true }] as const)(
  "a rebooting node (%j) raises no alert until the repair fails, and then one",
  (link) => {
    const host = createHost({ members: [member("a")] });
    for (const second of [0, 1000]) {
      host.at(second);
      host.report("a");
    }
    setRepair(host, "running", "reboot");
    for (let silent = 10; silent <= 3000; silent += 10) {
      host.mesh.members = [member("a", { ...link, lastSeenSeconds: silent })];
      host.at(1000 + silent);
      if (silent !== 2700) continue;
      expect(host.overview.node("a")?.faults).toMatchObject([{ kind: "node_rebooting" }]);
      expect(host.names()).not.toContain("ALERT_FIRING");
      setRepair(host, "failed", "reboot");
    }
    expect(notified(host)).toEqual(["repair_failed"]);
  },
);

it("a stall during a repair's validation raises no alert, even with a shorter delay in the rules", () => {
  const host = createHost({ members: [member("a")] });
  host.overview.orchestrator.setRules({ ...noRules, faults: new Map([["node_down", { afterSeconds: 5 }]]) });
  for (const second of [0, 1000]) {
    host.at(second);
    host.report("a");
  }
  setRepair(host, "running", "validate");
  for (let silent = 10; silent <= 200; silent += 10) {
    host.mesh.members = [member("a", { link: "down", lastSeenSeconds: silent })];
    host.at(1000 + silent);
    if (silent === 120) expect(host.names()).not.toContain("ALERT_FIRING");
  }
  expect(host.names()).toContain("ALERT_FIRING");
});

it.each([0, 10, 200])(
  "a repair that fails its validation notifies once, with the cause (agent started at %d s)",
  (startedAt) => {
    const host = createHost({ members: [member("a")] });
    const fault = createFault("validation_failed", "node", "validation failed");
    setRepair(host, "failed", "validate");
    for (let second = 0; second <= 600; second += 10) {
      const since = second < startedAt ? 0 : startedAt;
      host.report("a", {
        startedAt: start + since,
        state: "degraded",
        faults: [{ ...fault, ageSeconds: second - since }],
      });
      host.at(second);
    }
    expect(host.overview.notifications()).toMatchObject([{ kind: "repair_failed", evidence: "The cause." }]);
    expect(host.names().filter((name) => name === "ALERT_FIRING")).toHaveLength(1);
  },
);

it("a repair that fails because the node is down neither resolves that alert nor adds a notification", () => {
  const host = createHost({ members: [member("a", { link: "down", lastSeenSeconds: 5 })] });
  for (let second = 0; second <= 600; second += 10) {
    if (second === 300) setRepair(host, "failed", "evidence");
    host.at(second);
  }
  expect(notified(host)).toEqual(["node_down"]);
  expect(host.names()).not.toContain("ALERT_RESOLVED");
});
