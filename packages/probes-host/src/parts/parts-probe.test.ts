import { createHostParts, runProbe, watchedProbe } from "@ringrift/probe-kit";
import { hostFolder, startCheck } from "@ringrift/probe-kit/test-kit";
import { describe, expect, it } from "vitest";
import { partsCheck } from "./parts-probe.ts";

const nowSeconds = () => 1000;
const gibibyte = 1024 ** 3;

/** A host with two Ethernet ports, two NVMe drives, two lasting mounts and 64 GiB of memory. */
function host() {
  const folder = hostFolder();
  const { write, link, procRoot, sysRoot } = folder;
  const memory = (gibibytes: number) =>
    write({ "proc/meminfo": `MemTotal: ${(gibibytes * gibibyte) / 1024} kB` });
  const mount = (...lines: string[]) =>
    write({ "proc/self/mountinfo": ["20 1 8:1 / / rw - ext4 /dev/sda1 rw", ...lines].join("\n") });
  const port = (name: string, bus: string, state = "up", speed = "25000") => {
    write({ [`sys/class/net/${name}/operstate`]: state, [`sys/class/net/${name}/speed`]: speed });
    write({ [`sys/class/net/${name}/type`]: "1", [`sys/devices/${bus}/vendor`]: "0x15b3" });
  };
  const drive = (name: string, serial: string, gibibytes = 100) =>
    write({
      [`sys/class/nvme/${name}/serial`]: serial,
      [`sys/class/nvme/${name}/model`]: "SSD",
      [`sys/class/nvme/${name}/transport`]: "pcie",
      [`sys/class/nvme/${name}/address`]: `0000:0${name.slice(4)}:00.0`,
      [`sys/class/nvme/${name}/state`]: "live",
      [`sys/class/nvme/${name}/${name}n1/size`]: String((gibibytes * gibibyte) / 512),
    });
  memory(64);
  mount("21 20 259:0 / /scratch rw - xfs /dev/nvme0n1 rw", "22 20 0:50 / /data rw - nfs4 store:/data rw");
  port("eth0", "0000:05:00.0");
  port("eth1", "0000:05:00.1");
  link("sys/class/net/eth0/device", "../../../devices/0000:05:00.0");
  link("sys/class/net/eth1/device", "../../../devices/0000:05:00.1");
  drive("nvme0", "S1");
  drive("nvme1", "S2");
  /** An agent that starts now, and what its first check finds. */
  const start = () => {
    const parts = createHostParts(folder.partsFile());
    const probe = startCheck(partsCheck, { hostRoot: "/", procRoot, sysRoot, parts, nowSeconds });
    const check = async () => {
      const { faults, report } = await runProbe(probe, nowSeconds);
      return faults.length === 0 ? report.state : faults.map(({ kind, summary }) => `${kind}: ${summary}`);
    };
    return { parts, probe, check };
  };
  return { ...folder, memory, mount, port, drive, start };
}

describe("the parts of a host", () => {
  it("are healthy as they are at the first start, whatever is not connected", async () => {
    const { port, start } = host();
    port("eth1", "0000:05:00.1", "down", "-1");
    expect(await start().check()).toBe("healthy");
    expect(await start().check()).toBe("healthy");
  });

  it("are missed after a restart of the agent, until they are back", async () => {
    const { memory, mount, port, drive, remove, start } = host();
    await start().check();
    memory(32);
    mount("21 20 259:0 / /scratch rw - xfs /dev/nvme0n1 rw");
    port("eth1", "0000:05:00.1", "down", "-1");
    port("eth0", "0000:05:00.0", "up", "1000");
    remove("sys/class/nvme/nvme1");
    drive("nvme0", "S1", 50);
    const missing = [
      "port_slow: Ethernet port eth0 is running at 1000 Mb/s, previously 25000 Mb/s",
      "port_down: Ethernet port eth1 is down (previously up)",
      "drive_missing: NVMe drive nvme0 shrank from 100.0 GiB to 50.0 GiB",
      "drive_missing: NVMe drive nvme1 is missing (100.0 GiB)",
      "mount_missing: /data is not mounted",
      "memory_missing: Total memory dropped from 64.0 GiB to 32.0 GiB",
    ];
    for (let restart = 0; restart < 3; restart += 1) expect(await start().check()).toEqual(missing);
    memory(64);
    mount("21 20 259:0 / /scratch rw - xfs /dev/nvme0n1 rw", "22 20 0:50 / /data rw - nfs4 store:/data rw");
    port("eth0", "0000:05:00.0");
    port("eth1", "0000:05:00.1");
    drive("nvme0", "S1");
    drive("nvme1", "S3");
    expect(await start().check()).toBe("healthy");
  });

  it("are right as they are once an operator accepts them, also after a restart", async () => {
    const { mount, memory, remove, start } = host();
    const agent = start();
    await agent.check();
    memory(32);
    mount();
    remove("sys/class/nvme/nvme1");
    expect(await agent.check()).toHaveLength(4);
    await agent.parts.accept();
    expect([await agent.check(), await start().check()]).toEqual(["healthy", "healthy"]);
  });

  it("are one fault for each kind, however many are missing", async () => {
    const { mount, drive, remove, start } = host();
    const places = ["/a", "/b", "/c", "/d"];
    mount(
      ...places.map((place, index) => `3${index} 20 8:${index + 2} / ${place} rw - ext4 /dev/sd${index} rw`),
    );
    for (const name of ["nvme2", "nvme3"]) drive(name, name);
    await start().check();
    mount();
    remove("sys/class/nvme");
    expect(await start().check()).toEqual([
      "drive_missing: 4 NVMe drives are missing or have lost capacity: S1, S2, nvme2, nvme3",
      "mount_missing: 4 file systems are not mounted: /a, /b, /c, /d",
    ]);
  });

  it("are not missed where they never lasted", async () => {
    const { write, link, remove, drive, mount, start } = host();
    drive("nvme2", "vol1");
    write({ "sys/class/nvme/nvme2/model": "Amazon Elastic Block Store" });
    write({ "sys/class/net/veth1/operstate": "up", "sys/class/net/vf0/operstate": "up" });
    write({ "sys/class/net/usb0/operstate": "up", "sys/devices/pod/vf/physfn": "", "sys/bus/usb/x": "" });
    link("sys/class/net/vf0/device", "../../../devices/pod/vf");
    link("sys/class/net/usb0/device", "../../../devices/usbnic");
    link("sys/devices/usbnic/subsystem", "../../bus/usb");
    link("sys/class/block/sdz1", "../../devices/pci0000:00/usb1/block/sdz/sdz1");
    mount(
      "21 20 259:0 / /scratch rw - xfs /dev/nvme0n1 rw",
      "22 20 0:50 / /data rw - nfs4 store:/data rw",
      "30 20 259:0 / /bind rw - xfs /dev/nvme0n1 rw",
      "31 20 8:1 /srv/x /exported rw - ext4 /dev/sda1 rw",
      "32 20 7:1 / /image rw - ext4 /dev/loop1 rw",
      "33 20 8:9 / /var/lib/kubelet/pods/1/volumes/x rw - ext4 /dev/sdc rw",
      "34 20 8:10 / /stick rw - vfat /dev/sdz1 rw",
      "35 20 0:60 / /home rw - autofs auto.home rw",
      "36 35 0:61 / /home/ann rw - nfs4 store:/home/ann rw",
      "37 20 0:62 / /var/lib/docker/overlay2/x/merged rw - overlay overlay rw",
    );
    await start().check();
    for (const name of ["veth1", "vf0", "usb0"]) remove(`sys/class/net/${name}`);
    remove("sys/class/nvme/nvme2");
    mount("21 20 259:0 / /scratch rw - xfs /dev/nvme0n1 rw", "22 20 0:50 / /data rw - nfs4 store:/data rw");
    expect(await start().check()).toBe("healthy");
  });

  it("are unknown one by one where they cannot be read, and hide no other", async () => {
    const { remove, write, start } = host();
    await start().check();
    // A folder in place of a file cannot be read, whoever asks.
    for (const file of ["net/eth0/operstate", "nvme/nvme0/state", "nvme/nvme1/nvme1n1/size"]) {
      remove(`sys/class/${file}`);
      write({ [`sys/class/${file}/any`]: "" });
    }
    remove("sys/class/net/eth1");
    expect(await start().check()).toEqual([
      "port_down: Ethernet port eth1 is missing (previously up)",
      "check_gave_no_result: Failed to read the state of Ethernet port eth0",
      "check_gave_no_result: Failed to read the state of NVMe drive nvme0",
      "check_gave_no_result: Failed to read the state of NVMe drive nvme1",
    ]);
  });

  it("do not miss a port that was given to a container", async () => {
    const { write, remove, start } = host();
    await start().check();
    remove("sys/class/net/eth1");
    expect(await start().check()).toEqual(["port_down: Ethernet port eth1 is missing (previously up)"]);
    write({ "sys/bus/pci/devices/0000:05:00.1/driver": "" });
    expect(await start().check()).toBe("healthy");
  });

  it("are missed by a running agent when two checks in a row do", async () => {
    const { mount, start } = host();
    const watched = watchedProbe(start().probe, { nowSeconds });
    const states = [];
    for (const isMounted of [true, false, true, false, false]) {
      mount(
        "21 20 259:0 / /scratch rw - xfs /dev/nvme0n1 rw",
        ...(isMounted ? ["22 20 0:50 / /data rw - nfs4 store:/data rw"] : []),
      );
      states.push((await watched.run()).report.state);
    }
    expect(states).toEqual(["healthy", "healthy", "healthy", "healthy", "degraded"]);
  });
});
