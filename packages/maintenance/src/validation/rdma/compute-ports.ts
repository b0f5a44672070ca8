// core: pure

export interface RdmaPort {
  /** As `mlx5_0/1`. */
  readonly name: string;
  /** The adapter's chip, such as `MT4129`. */
  readonly model: string;
  readonly fabric: "InfiniBand" | "RoCE";
  readonly isActive: boolean;
  /** Soft-RoCE. */
  readonly isSoftware: boolean;
  readonly gigabitsPerSecond: number;
  /** The PCI addresses from the root port down to the adapter. */
  readonly pciPath: readonly string[];
  /** The CPUs of its NUMA node, as a list for taskset. */
  readonly cpus: string;
  /** Including the bonds and VLANs on top of it. */
  readonly interfaces: readonly string[];
  /** A routable RoCE v2 address. */
  readonly gid?: { readonly index: number; readonly ipv4: string | undefined };
}

export interface PortContext {
  readonly gpuRootPorts: readonly string[];
  /** The interface of the default route. */
  readonly managementInterface: string | undefined;
}

/** HGX B200 and B300 boards reach their NVSwitches through an InfiniBand adapter with this many functions. */
const bridgeFunctions = 4;

/**
 * The ports that carry GPU traffic, including inactive ones, which keep the positions of the others stable.
 * Nothing on a host declares a port's purpose. Compute adapters share a PCIe switch with a GPU, or else are the majority.
 */
export function computePorts(all: readonly RdmaPort[], context: PortContext): readonly RdmaPort[] {
  const slotOf = ({ pciPath }: RdmaPort): string | undefined => pciPath.at(-1)?.slice(0, -2);
  const functionsOf = (port: RdmaPort): number =>
    new Set(all.flatMap((other) => (slotOf(other) === slotOf(port) ? other.pciPath.slice(-1) : []))).size;
  const candidates = all.filter(
    (port) =>
      !port.interfaces.some((name) => name === context.managementInterface) &&
      !(port.fabric === "InfiniBand" && functionsOf(port) >= bridgeFunctions),
  );
  const near = candidates.filter(({ pciPath: [root = ""] }) => context.gpuRootPorts.includes(root));
  const kinds = Map.groupBy(near.length > 0 ? near : candidates, ({ model, fabric }) => `${model} ${fabric}`);
  const [largest = []] = [...kinds.values()].sort((a, b) => capacityOf(b) - capacityOf(a));
  return largest.some(({ isActive }) => isActive) ? largest : [];
}

function capacityOf(ports: readonly RdmaPort[]): number {
  return ports.reduce((sum, port) => sum + (port.isActive ? port.gigabitsPerSecond : 0), 0);
}

/** Why perftest cannot use a port. */
export function portProblem({ isActive, fabric, gid }: RdmaPort): string | undefined {
  if (!isActive) return "The port is not active.";
  return fabric === "RoCE" && gid === undefined ? "The port has no routable RoCE v2 address." : undefined;
}
