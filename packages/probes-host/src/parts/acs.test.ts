import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { watchedHost } from "../host/host-files.test.kit.ts";
import { redirects, switchPortsBetween } from "./acs.ts";

/** A configuration space in which the capability follows AER. */
function config(control: number, capability = 0x0d): Buffer {
  const bytes = Buffer.alloc(4096);
  bytes.writeUInt32LE(0x1701_0001, 0x100);
  bytes.writeUInt16LE(capability, 0x170);
  bytes.writeUInt16LE(control, 0x176);
  return bytes;
}
const [rootPort, upstream, gpu, nic] = ["0000:00:01.0", "0000:01:00.0", "0000:03:00.0", "0000:04:00.0"];
const ports = ["0000:02:00.0", "0000:02:01.0", "0000:02:02.0"];

/** A GPU and an InfiniBand card on one switch, whose third port is empty. The root port always redirects. */
function switchedHost(ofPorts = config(0x1d), ofNic = config(0)) {
  const host = watchedHost();
  const add = (bytes: Buffer, ...below: string[]): void => {
    const path = ["sys/devices/pci0000:00", rootPort, ...below].join("/");
    host.write({ [`${path}/class`]: "0x060400" });
    writeFileSync(join(host.root, path, "config"), bytes);
    host.link(`sys/bus/pci/devices/${below.at(-1) ?? rootPort}`, join(host.root, path));
  };
  add(config(0x1d));
  for (const port of ports) add(ofPorts, upstream, port);
  add(config(0), upstream, ports[0] ?? "", gpu);
  add(ofNic, upstream, ports[1] ?? "", nic);
  host.card(gpu, "030200 10de:2330", "nvidia");
  host.card(nic, "020700 15b3:1021", "mlx5_core", "infiniband");
  return host;
}

describe("ACS", () => {
  it.each([0x1d, 0x04, 0x08, 0x5d])(
    "with control %i is one warning until it is accepted",
    async (control) => {
      const host = switchedHost(config(control));
      const agent = host.start();
      expect((await agent.run("parts")).faults).toMatchObject([
        { kind: "pcie_acs_enabled", severity: "warning", evidence: ports.slice(0, 2).join(", ") },
      ]);
      await agent.parts.accept();
      for (const uptime of ["60.00", "600.00"]) {
        host.write({ "proc/uptime": uptime });
        expect(await host.start().find("parts")).toEqual([]);
      }
    },
  );

  it.each([
    ["on the root port only", config(0), undefined],
    ["with source validation only", config(0x01), undefined],
    ["after an unprivileged short read", config(0x1d).subarray(0, 64), undefined],
    ["of a port that has left the bus", Buffer.alloc(4096, 0xff), undefined],
    ["that ATS bypasses", config(0x5d), config(0x8000, 0x0f)],
  ])("%s is not reported", async (_, ofPorts, ofNic) => {
    expect(await switchedHost(ofPorts, ofNic).start().find("parts")).toEqual([]);
  });

  it.each([
    ["proc/cpuinfo", "flags\t\t: fpu hypervisor lm"],
    ["sys/class/dmi/id/sys_vendor", "QEMU"],
    ["proc/cmdline", "ro pci=config_acs=xx111x1@0000:02:00.0"],
    ["proc/uptime", "60.00 9.00"],
  ])("is not reported when %s has %j", async (file, text) => {
    const host = switchedHost();
    host.write({ [file]: text });
    expect(await host.start().find("parts")).toEqual([]);
  });

  it.each([
    ["GPU passthrough", "030200 10de:2330", "vfio-pci"],
    ["a GB300", "030200 10de:31c2", "nvidia"],
    ["Data Direct", "080100 15b3:2100", "mlx5_ib"],
  ])("is not reported on a host with %s", async (_, id, driver) => {
    const host = switchedHost();
    host.card("0000:80:00.0", id, driver);
    expect(await host.start().find("parts")).toEqual([]);
  });

  it("matters only on the ports below the switch that both devices share", () => {
    const path = ["root", "up1", "down1", "up2", "down2", "gpu"];
    expect(switchPortsBetween(path, ["root", "up1", "other", "nic"])).toEqual(["down1", "down2", "other"]);
    expect(switchPortsBetween(path, [...path.slice(0, 4), "other", "nic"])).toEqual(["down2", "other"]);
    expect(switchPortsBetween(path, ["root2", "up3", "down3", "nic"])).toEqual([]);
  });

  it("is parsed safely from looping, truncated and random capability lists", () => {
    const loop = config(0x1d);
    loop.writeUInt32LE(0x1001_0001, 0x100);
    expect(redirects(loop)).toBe(false);
    for (let seed = 0; seed < 512; seed += 1) {
      expect(redirects(config(0x1d).subarray(0, seed))).toBe(seed >= 0x178);
      const bytes = createHash("shake128", { outputLength: seed * 8 + 1 })
        .update(String(seed))
        .digest();
      expect(() => redirects(bytes), `seed ${seed}`).not.toThrow();
    }
  });
});
