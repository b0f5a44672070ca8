import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { gpuFault, recoveryAction } from "./gpu-fault.ts";
import { type ErrorAction, xidCatalog, xidEntry } from "./xid-catalog.ts";
import { parseXidLine } from "./xid-line.ts";

const published = readFileSync(new URL("../../../probes/fixtures/xid-catalog.csv", import.meta.url), "utf8")
  .trim()
  .split("\n")
  .slice(1)
  .map((line) => line.split(","))
  .map(([code, , bucket = ""]) => ({ code: Number(code), bucket }));

/** Buckets that name one of our actions; the others are workflows, or empty. */
const actions: Readonly<Record<string, ErrorAction>> = {
  IGNORE: "ignore",
  RESTART_APP: "restart_app",
  RESET_GPU: "reset_gpu",
  RESTART_BM: "reboot",
  RESTART_VM: "reboot",
  CHECK_MECHANICALS: "inspect_hardware",
};

function faultOf(message: string) {
  const line = parseXidLine(message);
  if (line === null) throw new Error(`no error in ${message}`);
  return gpuFault(line);
}

describe("the catalogue", () => {
  it("has every published code once, with the published action where there is one", () => {
    const codes = xidCatalog.map(({ code }) => code);
    expect(codes).toEqual([...new Set(codes)]);
    expect(codes).toEqual(expect.arrayContaining(published.map(({ code }) => code)));
    for (const { code, bucket } of published) {
      const wanted = actions[bucket];
      if (wanted !== undefined) expect([code, xidEntry(code)?.action]).toEqual([code, wanted]);
    }
  });

  it.each([
    [108, "warning"],
    [177, "info"],
    [178, "warning"],
    [179, "critical"],
    [185, "info"],
  ])("knows the driver's Xid %d as %s", (code, severity) => {
    const fault = faultOf(`NVRM: Xid (PCI:0000:3b:00): ${code}, event`);
    expect([fault.severity, fault.reason.includes("unrecognized")]).toEqual([severity, false]);
  });

  it("names an unknown code by its number and says that it does not know it", () => {
    const fault = faultOf("NVRM: Xid (PCI:0000:3b:00): 4711, something new");
    expect(fault.reason).toContain("Xid 4711 (unrecognized)");
    expect(fault.severity).toBe("warning");
  });

  it("blames the program for its own errors, and says what else is known of that code", () => {
    const fault = faultOf("NVRM: Xid (PCI:0000:3b:00): 45, pid=1, name=python, Ch 0000000b");
    expect(fault).toMatchObject({
      severity: "info",
      advice: expect.stringMatching(/^This is an application error/),
    });
    expect(fault.advice).toMatch(/ This often follows another error; investigate that error first\.$/);
  });

  it("follows the driver where it says itself what it wants", () => {
    const changed = (wanted: string) =>
      faultOf(`NVRM: Xid (PCI:0000:3b:00): 154, GPU recovery action changed from 0x0 (None) to ${wanted}`)
        .action;
    expect(changed("0x1 (GPU Reset Required)")).toBe("reset_gpu");
    expect(changed("0x2 (Node Reboot Required)")).toBe("reboot");
    expect(changed("0x2 (OS Reboot)")).toBe("reboot");
    expect(changed("0x6 (Bus Reset)")).toBe("reboot");
    expect(changed("0x7 (System Reboot)")).toBe("reboot");
    expect(changed("0x1 (PF FLR)")).toBe("reset_gpu");
    expect(changed("0x3 (Drain P2P)")).toBe("reset_gpu");
    expect(changed("0x4 (Drain and Reset)")).toBe("reset_gpu");
    expect(changed("0x0 (None)")).toBe("ignore");
    expect(recoveryAction("gibberish")).toBeNull();
  });

  it("asks for a person where the driver wants what no reset does", () => {
    for (const wanted of ["0x5 (Recover IMEX Domain)", "0x9 (Something New)"]) {
      const text = `GPU recovery action changed from 0x0 (None) to ${wanted}`;
      const fault = faultOf(`NVRM: Xid (PCI:0000:3b:00): 154, ${text}`);
      expect(fault).toMatchObject({ severity: "warning", windowSeconds: 86_400 });
      expect(fault.advice).toContain("nvidia-imex");
    }
  });

  it("takes switches and NVLink 5 by the weight that their lines state", () => {
    const sxid = (text: string) =>
      faultOf(`nvidia-nvswitch0: SXid (PCI:0000:c3:00.0): 24007, ${text}`).action;
    expect([sxid("Fatal, Link 30"), sxid("Non-fatal, Link 30")]).toEqual(["reset_gpu", "ignore"]);
    const link = (text: string) => faultOf(`NVRM: Xid (PCI:0000:5d:00): 145, ${text}`).action;
    expect([link("RLW_SRC_TRACK Nonfatal XC0"), link("RLW_REMAP Fatal XC1")]).toEqual([
      "ignore",
      "reset_gpu",
    ]);
  });
});
