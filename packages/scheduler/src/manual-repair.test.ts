import type { Drain } from "@ringrift/protocol";
import { expect, it } from "vitest";
import { drainClaim, drainFingerprint, withManualRepair } from "./manual-repair.ts";

const drain: Drain = {
  node: "n1",
  scheduler: "slurm",
  alert: null,
  by: "ada",
  reason: "new fans",
  since: 0,
  jobs: 0,
  jobIds: [],
};
const cordon: Drain = { ...drain, scheduler: "kubernetes", by: "kubectl", reason: "" };

it.each<[Partial<Drain>, boolean, Drain]>([
  [{}, true, drain],
  [{ by: "slurm", since: 60, reason: "new fans : reboot issued" }, true, drain],
  [{ state: "down", reason: "new fans : reboot timed out" }, true, drain],
  [{ reason: "Kill task failed" }, true, drain],
  [{ reason: "do not reboot" }, false, drain],
  [{ reason: "new fans : do not reboot" }, false, drain],
  [{ owner: "bob" }, false, drain],
  [{ state: "down" }, false, drain],
  [{}, true, cordon],
  [{ since: 60 }, false, cordon],
  [{ by: "kured" }, false, cordon],
  [{ reason: "Kill task failed" }, false, cordon],
])("after the change %j, a manual repair applies: %s", (change, applies, original) => {
  const request = {
    id: "k3f9x2m1aa",
    boot: "0badcafe",
    by: "",
    keepsDrain: true,
    drain: drainFingerprint(original),
    claim: drainClaim(original),
  };
  expect(withManualRepair({ ...original, ...change }, request).manualRepair !== undefined).toBe(applies);
});
