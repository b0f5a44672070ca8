import { createHostParts } from "@ringrift/probe-kit";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { createNvlinkWatch, parseNvlinks } from "./nvlink.ts";

const uuid = "GPU-00000000-0000-0000-0000-000000000000";
const head = `GPU 0: NVIDIA H100 80GB HBM3 (UUID: ${uuid})\n`;
const links = (...states: string[]) =>
  head + states.map((state, index) => `\t Link ${index}: ${state}\n`).join("");
const up = "26.562 GB/s";

describe("NVLinks", () => {
  it("are read as the driver lists them, with their speed", () => {
    const watch = createNvlinkWatch(createHostParts());
    watch.take(links(up, up, "<inactive>"), 1000);
    const measures = watch.measures({ gpu: "0", uuid });
    expect(measures.map(({ value }) => value)).toEqual([1, 1, 0, 53.124e9]);
    expect(measures[0]).toMatchObject({ name: "gpu_nvlink_active", labels: { link: "0" }, observedAt: 1000 });
  });

  it("are a fault only when they were up before", () => {
    const watch = createNvlinkWatch(createHostParts());
    watch.take(links(up, up, "<inactive>"), 0);
    expect(watch.fault(uuid)).toBeNull();
    watch.take(links("<inactive>", up, "<inactive>"), 1);
    expect(watch.fault(uuid)).toBe("NVLink 0 went down");
    watch.take(links(up, up, "<inactive>"), 2);
    expect(watch.fault(uuid)).toBeNull();
  });

  it("are missed by the next agent too, and by their place after the GPU was replaced", () => {
    const parts = createHostParts();
    const busIdOf = () => "0000:3b:00.0";
    createNvlinkWatch(parts).take(links(up, up), 0, busIdOf);
    const next = createNvlinkWatch(parts);
    next.take(links(up, "<inactive>"), 1, busIdOf);
    expect(next.fault(uuid)).toBe("NVLink 1 went down");
    const other = uuid.replace("GPU-0", "GPU-1");
    next.take(links(up, "<inactive>").replace(uuid, other), 2, busIdOf);
    expect(next.fault(other)).toBe("NVLink 1 went down");
    next.take(links(up, up).replace(uuid, other), 3, busIdOf);
    expect(next.fault(other)).toBeNull();
  });

  it("are compared with those of the other GPUs from the first answer on", () => {
    const watch = createNvlinkWatch(createHostParts());
    const uuids = [0, 1, 2, 3].map((index) => uuid.replace("GPU-0", `GPU-${index}`));
    const output = uuids.map((name, index) =>
      links(up, index === 2 ? "<inactive>" : up, "<inactive>").replace(uuid, name),
    );
    watch.take(output.join(""), 0);
    expect(uuids.map((name) => watch.fault(name))).toEqual([
      null,
      null,
      "NVLink 1 is down, but up on the other GPUs",
      null,
    ]);
  });

  const allInactive = `${head}NVML: Unable to retrieve NVLink information as all links are inActive\n`;

  it("are down where the driver says in one sentence that all are, and the others have them or the GPU had them", () => {
    const watch = createNvlinkWatch(createHostParts());
    const all = links(...Array.from({ length: 18 }, () => up));
    const others = [1, 2, 3].map((index) => all.replace("GPU-0", `GPU-${index}`));
    watch.take([allInactive, ...others].join(""), 0);
    expect(watch.fault(uuid)).toBe("18 NVLinks are down, but up on the other GPUs");
    const alone = createNvlinkWatch(createHostParts());
    alone.take(links(up, up), 0);
    alone.take(allInactive, 1);
    expect(alone.fault(uuid)).toBe("NVLink 0, 1 went down");
  });

  const ofGpus = (...outputs: string[]): string =>
    outputs.map((output, index) => output.replace("GPU-0", `GPU-${index}`)).join("");
  const four = ofGpus(allInactive, allInactive, allInactive, allInactive);

  it("are no fault on cards that never had a bridge, or on the two modules of a virtual machine", () => {
    for (const output of [four.replaceAll("80GB HBM3", "PCIe"), ofGpus(allInactive, allInactive)]) {
      const watch = createNvlinkWatch(createHostParts());
      watch.take(output, 0);
      expect([watch.fault(uuid), watch.worthAsking]).toEqual([null, false]);
    }
  });

  it("are no fault on a card without a bridge beside cards that have one", () => {
    const watch = createNvlinkWatch(createHostParts());
    const bridged = links(up, up);
    watch.take(ofGpus(allInactive, bridged, bridged, bridged, bridged).replaceAll("80GB HBM3", "PCIe"), 0);
    expect(watch.fault(uuid)).toBeNull();
  });

  it("are missed on a board that has none from the start, until that is accepted", async () => {
    const parts = createHostParts();
    const watch = createNvlinkWatch(parts);
    watch.take(four, 0);
    expect(watch.fault(uuid)).toBe("no active NVLinks on any GPU of the baseboard");
    await parts.accept();
    watch.take(four, 1);
    expect(watch.fault(uuid)).toBeNull();
  });

  it("are no fault where each GPU leaves another one unused", () => {
    const watch = createNvlinkWatch(createHostParts());
    const without = (unused: number) => links(...[0, 1, 2, 3].map((n) => (n === unused ? "<inactive>" : up)));
    watch.take(ofGpus(...[0, 1, 2, 3].map(without)), 0);
    expect(watch.fault(uuid)).toBeNull();
  });

  it("have the speed of the slowest active one", () => {
    const watch = createNvlinkWatch(createHostParts());
    watch.take(links(up, "13.281 GB/s", "<inactive>"), 0);
    expect([watch.slowest(uuid), watch.slowest("GPU-other")]).toEqual([13.281e9, null]);
  });

  it("are unknown where nvidia-smi prints an error, or no answer for links that there were", () => {
    const watch = createNvlinkWatch(createHostParts());
    watch.take(links(up, "Unknown Error"), 0);
    expect([watch.fault(uuid), watch.unread(uuid)]).toEqual([null, "NVLink 1"]);
    watch.lose();
    expect(watch.unread(uuid)).toBe("all NVLinks");
    watch.take(links(up, up), 1);
    expect(watch.unread(uuid)).toBeNull();
  });

  it.each(["0.1 TB/s", "<sleep>"])("in the unfamiliar state %s are unknown, and no fault", (state) => {
    const watch = createNvlinkWatch(createHostParts());
    watch.take(links(up, up), 0);
    watch.take(links(up, state), 1);
    expect([watch.fault(uuid), watch.unread(uuid), watch.hasUnfamiliarState(uuid)]).toEqual([
      null,
      null,
      true,
    ]);
    expect(watch.measures({ gpu: "0", uuid }).map(({ value }) => value)).toEqual([1, null, null]);
  });

  it("convert a speed in bits to bytes", () => {
    expect(parseNvlinks(links("400 Gb/s")).get(uuid)?.[0]?.bytesPerSecond).toBe(50e9);
  });

  it("are not asked for where there are none, and an answer that failed leaves none behind", () => {
    for (const words of [
      "Device does not have or support Nvlink",
      "Nvlink queries are not supported for Devices in MIG mode",
    ]) {
      const watch = createNvlinkWatch(createHostParts());
      expect(watch.worthAsking).toBe(true);
      watch.take(`${head}${words}\n`, 0);
      expect(watch.worthAsking).toBe(false);
    }
    const watch = createNvlinkWatch(createHostParts());
    watch.take(links(up), 0);
    watch.lose();
    expect([watch.measures({ gpu: "0", uuid }), watch.fault(uuid), watch.worthAsking]).toEqual([
      [],
      null,
      true,
    ]);
  });

  it("stay within bounds whatever is printed", async () => {
    await fc.assert(
      fc.property(fc.string(), fc.array(fc.nat(200), { maxLength: 300 }), (noise, numbers) => {
        parseNvlinks(noise);
        const parsed = parseNvlinks(head + numbers.map((link) => `Link ${link}: ${up}`).join("\n"));
        expect(parsed.get(uuid)?.length).toBeLessThanOrEqual(64);
      }),
    );
  });
});
