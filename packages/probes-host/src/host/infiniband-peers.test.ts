import { createHostParts, runProbe } from "@ringrift/probe-kit";
import { hostFolder, readCapture, startCheck } from "@ringrift/probe-kit/test-kit";
import { expect, it } from "vitest";
import { infinibandCheck } from "./infiniband-probe.ts";

const nowSeconds = (): number => 1000;

it("a port is compared only with ports of the same adapter type", async () => {
  const recorded = JSON.parse(readCapture("infiniband-mixed.json")) as Record<string, string>;
  const faultsAfter = async (changes: Readonly<Record<string, string>>) => {
    const { write, sysRoot } = hostFolder();
    const files = Object.entries({ ...recorded, ...changes });
    write(Object.fromEntries(files.map(([path, text]) => [`sys/class/infiniband/${path}`, text])));
    const probe = startCheck(infinibandCheck, { sysRoot, parts: createHostParts(), nowSeconds });
    // The third-party capture has a saturated counter, which is a note.
    const { faults } = await runProbe(probe, nowSeconds);
    return faults.filter(({ severity }) => severity !== "info").map(({ summary }) => summary);
  };
  expect(await faultsAfter({})).toEqual([]);
  expect(await faultsAfter({ "mlx5_bond_0/ports/1/state": "1: DOWN" })).toEqual([]);
  expect(await faultsAfter({ "mlx5_6/ports/1/state": "1: DOWN" })).toEqual([
    "InfiniBand port mlx5_6 is down (DOWN, LinkUp); its peers are up",
  ]);
  expect(await faultsAfter({ "mlx5_6/ports/1/rate": "100 Gb/sec (4X EDR)" })).toEqual([
    "InfiniBand port mlx5_6 is running at 100 Gb/s, peers at 400 Gb/s",
  ]);
});
