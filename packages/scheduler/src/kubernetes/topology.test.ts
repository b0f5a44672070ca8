import { expect, it } from "vitest";
import { labelValue } from "../label-value.ts";
import { topologyReader } from "./topology.ts";

const uuid = "7b968a6d-c8aa-45e1-9e07-e1e51be99c31";
const prefixed = (prefix: string, labels: object): Record<string, string> =>
  Object.fromEntries(Object.entries(labels).map(([key, value]) => [prefix + key, value]));
const gke = { "gce-topology-block": "b", "gce-topology-subblock": "s" };

it.each([
  ["topology.kubernetes.io/", { zone: "a" }, { zone: "a" }],
  ["nvidia.com/", { "gpu.clique": `${uuid}.7` }, { nvlink_domain: uuid }],
  ["nvidia.com/", { "gpu.clique": `${uuid.replace(/\w/g, "0")}.0` }, {}],
  ["fabric.topograph.run/tier-", { 0: "leaf", 1: "spine" }, { switch: "spine/leaf" }],
  ["fabric.topograph.run/tier-", { 0: "", 1: "spine" }, {}],
  [
    "topology.k8s.aws/network-node-layer-",
    { 1: "core", 2: "spine", 3: "leaf" },
    { switch: "core/spine/leaf" },
  ],
  ["cloud.google.com/", gke, { rack: "b/s", switch: "b" }],
  [
    "cloud.google.com/",
    { ...gke, "gke-accelerator": "nvidia-gb200" },
    { rack: "b/s", switch: "b", nvlink_domain: "b/s" },
  ],
  ["oci.oraclecloud.com/host.", { rack_id: "r", network_block_id: "b" }, { rack: "b/r", switch: "b" }],
  ["ib.coreweave.cloud/", { fabric: "f", superpod: "2", leafgroup: "1" }, { switch: "f/2/1" }],
])("maps %s %j", (prefix, labels, expected) => {
  expect(topologyReader([])(prefixed(prefix, labels))).toEqual(expected);
});

it("replaces the defaults of a configured label, and tries its entries in order", () => {
  const read = topologyReader(["rack=row+rack", "rack=cabinet", "zone="]);
  const others = { ...prefixed("cloud.google.com/", gke), "topology.kubernetes.io/zone": "a", row: "4" };
  expect(read(others)).toEqual({ switch: "b" });
  expect(read({ ...others, cabinet: "c" }).rack).toBe("c");
  expect(read({ ...others, cabinet: "c", rack: "r" }).rack).toBe("4/r");
});

it("keeps values of any length valid and distinct, and keeps their leaf", () => {
  const values = [..."ab é"].flatMap((first) =>
    Array.from({ length: 130 }, (_, length) => labelValue(`${first}${"x".repeat(length)}/leaf`)),
  );
  expect(new Set(values).size).toBe(values.length);
  for (const value of values) expect(value).toMatch(/^[\w/]{1,55}\/leaf$/);
});
