import * as probes from "@ringrift/probes";
import { expect, it, vi } from "vitest";
import { createHealthReader, type HealthOptions } from "./host-health.ts";

it("runs every built-in check except the one that waits for the BMC", async () => {
  const ran: string[] = [];
  const stubs = probes.createProbes().map((probe) =>
    probes.hostProbe({
      ...probe,
      ready: async () => {},
      check: async () => {
        ran.push(probe.name);
        return { judgement: { faults: [], reason: "" } };
      },
    }),
  );
  vi.spyOn(probes, "createProbes").mockReturnValue(stubs);
  const options = { hostRoot: "/nowhere", dataDir: "/nowhere", nodeId: "a" } as HealthOptions;
  await createHealthReader(options)({ isHung: false }, new AbortController().signal);
  expect(stubs.map(({ name }) => name).filter((name) => !ran.includes(name))).toEqual(["bmc"]);
});
