import { expect, it } from "vitest";
import { judgeLoopback } from "./loopback-verdict.ts";

/** Gb/s, or an error. */
const judge = (isRequired: boolean, ...ports: readonly (number | string | readonly [number, string])[]) =>
  judgeLoopback(
    ports.map((port, index) => {
      const [value, kind] = typeof port === "object" ? port : [port, "usual"];
      const measurement = typeof value === "string" ? { problem: value } : { bytesPerSecond: value * 125e6 };
      return { name: `p${index}`, kind, measurement };
    }),
    isRequired,
  );

it.each([
  [[400, 320, 390], "passed", "3 ports in loopback, at 320 Gb/s or more"],
  [[400, 319, 390], "failed", "p1 has 319 Gb/s in loopback, 79% of its peers' 400 Gb/s"],
  [[400, 0], "failed", "p1 has 0 Gb/s"],
  [[600, 400, 400, 400], "passed", "4 ports"],
  [[400, 400, [100, "older"]], "passed", "Not judged, for lack of an identical port: p2"],
  [[0, 0], "could_not_test", "No data was transferred"],
  [["No memory.", "No memory."], "could_not_test", "p0: No memory."],
] as const)("judges %j as %s", (ports, outcome, summary) => {
  expect(judge(false, ...ports)).toMatchObject({ outcome, summary: expect.stringContaining(summary) });
});

it("needs every port only if the test is enabled explicitly", () => {
  expect(judge(false, 400, "No address.", 400)).toMatchObject({
    outcome: "passed",
    notes: ["Not tested: p1: No address."],
  });
  expect(judge(true, 400, "No address.", 400).outcome).toBe("could_not_test");
});
