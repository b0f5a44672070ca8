import type { MemberView } from "@ringrift/mesh";
import { expect, it } from "vitest";
import { member } from "./mesh-status.test.kit.ts";
import { createHost, type Host, start } from "./overview.test.kit.ts";

const address = "10.0.0.1";

function wait(host: Host, seconds: number, each: () => void = () => undefined): void {
  for (let passed = 0; passed < seconds; passed += 1) {
    each();
    host.at(host.overview.wallSeconds() - start + 1);
  }
}

function link(host: Host, fields: Partial<MemberView>): void {
  host.mesh.members = [member("a", { address, ...fields })];
}

function connected(): Host {
  const host = createHost();
  link(host, {});
  wait(host, 1);
  return host;
}

it("counts the wait for a full report from the agent's return, not through its absence", () => {
  const host = connected();
  host.report("a", { full: false });
  link(host, { link: "down" });
  wait(host, 140);
  link(host, {});
  const faults = (): unknown => host.overview.node("a")?.faults.map(({ kind }) => kind);
  wait(host, 1);
  expect(faults()).toEqual([]);
  expect(host.overview.orchestrator.awaitsFullReport("a")).toBe(true);
  wait(host, 62, () => host.report("a", { full: false }));
  expect(faults()).toEqual(["full_report_missing"]);
});
