// core: pure
import { migShare } from "../allocations/gpu-share.ts";

/** The GPU resources in a GRES list. */
export interface Gres {
  /** Whole GPUs and MIG instances. */
  readonly devices: number;
  /** The same devices, with MIG instances as fractions. */
  readonly gpus: number;
  /** Shards or MPS percentages. A node has only one of the two. */
  readonly shares: number;
}

/** Parses lists such as `gpu:h100:2(IDX:0,3),nic:1`, `gpu(CNT:2)` and `shard:3(3/8,0/8)`. */
export function parseGres(list: string): Gres {
  const total = { devices: 0, gpus: 0, shares: 0 };
  const entries = list.replace(/\(CNT:(\d+)\)/g, ":$1").replace(/\([^()]*\)/g, "");
  for (const entry of entries.split(",")) {
    const [, name, type = "", digits, kibi] = /^(gpu|shard|mps)(:.*)?:(\d{1,9})(K)?$/.exec(entry) ?? [];
    if (name === undefined || type.includes(":no_consume")) continue;
    const count = Number(digits) * (kibi === undefined ? 1 : 1024);
    if (name === "gpu") {
      total.devices += count;
      total.gpus += count * migShare(type);
    } else total.shares += count;
  }
  return total;
}
