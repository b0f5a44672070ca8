// core: pure
import { type TopologyLabelName, type TopologyLabels, topologyLabelNames } from "@ringrift/protocol/internal";

type NodeLabels = Readonly<Record<string, string>>;
/** The Node label keys that identify a domain: its parents first, and the leaf last. */
type Path = readonly string[] | ((labels: NodeLabels) => readonly string[]);

const gkeBlock = "cloud.google.com/gce-topology-block";
const gkeSubblock = [gkeBlock, "cloud.google.com/gce-topology-subblock"];
const ociBlock = "oci.oraclecloud.com/host.network_block_id";
const levels = [0, 1, 2, 3, 4, 5, 6, 7];
const topographTiers = levels.toReversed().map((level) => `fabric.topograph.run/tier-${level}`);
const awsLayers = levels.map((level) => `topology.k8s.aws/network-node-layer-${level}`);

/** The first path whose leaf the Node has is used. */
const defaultPaths: Readonly<Record<TopologyLabelName, readonly Path[]>> = {
  zone: [["topology.kubernetes.io/zone"]],
  rack: [gkeSubblock, [ociBlock, "oci.oraclecloud.com/host.rack_id"]],
  switch: [
    topographTiers,
    (labels) => awsLayers.filter((key) => labels[key]),
    ["fabric", "superpod", "leafgroup"].map((name) => `ib.coreweave.cloud/${name}`),
    [gkeBlock],
    [ociBlock],
  ],
  nvlink_domain: [
    ["topology.k8s.aws/ultraserver-id"],
    ["ds.coreweave.com/nvlink.domain"],
    (labels) => (/^nvidia-gb\d/.test(labels["cloud.google.com/gke-accelerator"] ?? "") ? gkeSubblock : []),
    ["accelerator.topograph.run/domain"],
    ["nvidia.com/gpu.clique"],
  ],
};

/** @param mapping Entries such as `rack=example.com/row+example.com/rack`, which replace the defaults of their label. */
export function topologyReader(mapping: readonly string[]): (labels: NodeLabels) => TopologyLabels {
  const rules = topologyLabelNames.map((name) => {
    const own = mapping.filter((entry) => entry.startsWith(`${name}=`));
    const paths =
      own.length === 0 ? defaultPaths[name] : own.map((entry) => entry.slice(name.length + 1).split("+"));
    return { name, paths };
  });
  return (labels) =>
    Object.fromEntries(
      rules.flatMap(({ name, paths }) => {
        const text = paths.map((path) => valueAt(path, labels)).find(Boolean) ?? "";
        const value = name === "nvlink_domain" ? withoutClique(text) : text;
        return value === "" ? [] : [[name, value]];
      }),
    );
}

function valueAt(path: Path, labels: NodeLabels): string {
  const values = (typeof path === "function" ? path(labels) : path).map((key) => labels[key]);
  return values.at(-1) ? values.filter(Boolean).join("/") : "";
}

/** Turns `UUID.CLIQUE` into the value that agents report. */
function withoutClique(text: string): string {
  const uuid = /^([\da-f-]{36})\.\d+$/i.exec(text)?.[1];
  return uuid?.toLowerCase().replace(/^[0-]+$/, "") ?? text;
}
