// core: pure

/** The `model` of a port ends with its link layer, which EFA leaves unspecified. */
interface Adapter {
  readonly model: string;
  readonly isEfa?: boolean;
}

/** What messages call these ports: "InfiniBand", "RoCE" or "EFA", and "RDMA" for any other kind or a mix. */
export function fabricOf(...ports: readonly Adapter[]): string {
  const [first = "RDMA", ...others] = new Set(ports.map(nameOf));
  return others.length === 0 ? first : "RDMA";
}

function nameOf({ model, isEfa }: Adapter): string {
  if (isEfa) return "EFA";
  if (model.endsWith("Ethernet")) return "RoCE";
  return /(?:Unknown|Unspecified)$/.test(model) ? "RDMA" : "InfiniBand";
}
