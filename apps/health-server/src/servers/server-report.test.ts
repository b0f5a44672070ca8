import type { MeshStatus } from "@ringrift/mesh";
import { HealthThresholds } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { type HostProblems, ServerReport } from "./server-report.ts";

const start = 1_800_000_000;
const daySeconds = 86_400;
const noProblem: HostProblems = { files: null, history: null, damaged: [] };
const noKey = { kid: null, keyExpiresAt: null, keyringExpiresAt: null, certificateExpiresAt: null };
type Vote = NonNullable<MeshStatus["elector"]>;

function server() {
  let now = start;
  const clock = { nowSeconds: () => now, wallSeconds: () => now };
  const report = new ServerReport({ version: "1", startedAt: start, thresholds: HealthThresholds, clock });
  /** @returns the faults that it reports after an update at this second */
  const update = (
    second: number,
    problems: Partial<HostProblems> = {},
    vote: Partial<Vote> = {},
    proof: MeshStatus["proof"] = noKey,
  ) => {
    now = start + second;
    report.update({ proof, elector: vote as Vote }, { ...noProblem, ...problems });
    return report.full().faults?.map(({ summary }) => summary);
  };
  return { report, update };
}

it.each([
  [{}, {}, []],
  [{ history: "full" }, {}, ["The server cannot save its history"]],
  [{ files: "full", history: "full" }, {}, ["The server cannot save its data"]],
  [{ files: "full" }, { cannotSave: true }, ["The server cannot save its election state and is not voting"]],
])("a server with the problems %j and the vote %j reports %j", (problems, vote, faults) => {
  expect(server().update(0, problems, vote)).toEqual(faults);
});

it("reports an address that it cannot listen on", () => {
  const { report, update } = server();
  report.addressProblem = "gone";
  expect(update(0, {}, { cannotSave: false })).toEqual(["The server cannot listen on its address"]);
});

it.each([
  [{ damaged: ["nodes.json"] }, {}],
  [{}, { damagedFiles: ["vote.json"] }],
])("a damaged file is a fault for one day from its discovery: %j %j", (problems, vote) => {
  const { update } = server();
  update(2 * daySeconds, problems, vote);
  expect(update(3 * daySeconds - 1, problems, vote)).toEqual([
    expect.stringContaining("replaced an unusable state file"),
  ]);
  expect(update(3 * daySeconds, problems, vote)).toEqual([]);
});

it("checks its credentials once a minute, and immediately after a reload", () => {
  const { report, update } = server();
  const checkedAt = (second: number): number => {
    update(second);
    return (report.full().checks[0]?.observedAt ?? 0) - start;
  };
  expect([0, 1, 59, 60, 61].map(checkedAt)).toEqual([0, 0, 0, 60, 60]);
  report.recheckCredentials();
  expect(checkedAt(62)).toBe(62);
});

it("reports a certificate that expires soon", () => {
  const proof = { ...noKey, certificateExpiresAt: start + daySeconds };
  expect(server().update(0, {}, {}, proof)).toEqual([expect.stringMatching(/certificate/)]);
});
