import type { FaultKind } from "@ringrift/protocol";

export interface FaultType {
  readonly kind: FaultKind;
  /** The subject and the name of the component with this index. */
  readonly component: (index: number) => readonly [string, string];
  readonly text: string;
  /** The documented time until its alert fires. */
  readonly delaySeconds: number;
  /** `hides`: the kernel log is gone, but the hardware still needs inspection. */
  readonly reboot: "fixes" | "keeps" | "hides";
  /** It starts as a warning, and becomes critical when it is injected again. */
  readonly escalates?: boolean;
}

const gpu: FaultType["component"] = (index) => [`gpu:0000:1${index}:00.0`, `GPU ${index}`];
const lostGpu = {
  kind: "gpu_lost",
  component: gpu,
  text: "fell off the bus (Xid 79)",
  delaySeconds: 10,
} as const;

export type FaultName =
  "lostGpu" | "deadGpu" | "stuckGpu" | "memoryError" | "corruptFileSystem" | "portDown" | "fullDisk";

export const faultTypes: Readonly<Record<FaultName, FaultType>> = {
  lostGpu: { ...lostGpu, reboot: "fixes" },
  deadGpu: { ...lostGpu, reboot: "keeps" },
  // On other GPUs, because a lost GPU explains its own further faults.
  stuckGpu: {
    kind: "gpu_needs_reset",
    component: (index) => gpu(index + 4),
    text: "needs a reset (Xid 119)",
    delaySeconds: 10,
    reboot: "fixes",
  },
  memoryError: {
    kind: "hardware_error",
    component: () => ["node", "Uncorrectable"],
    text: "memory or CPU error",
    delaySeconds: 10,
    reboot: "hides",
  },
  corruptFileSystem: {
    kind: "filesystem_damaged",
    component: (index) => [`disk:md${index}`, `md${index}`],
    text: "has a corrupted file system",
    delaySeconds: 10,
    reboot: "hides",
  },
  portDown: {
    kind: "port_down",
    component: (index) => [`port:mlx5_${index}/1`, `mlx5_${index}`],
    text: "is down",
    delaySeconds: 30,
    reboot: "keeps",
  },
  fullDisk: {
    kind: "disk_full",
    component: (index) => [`mount:/data${index}`, `/data${index}`],
    text: "is full",
    delaySeconds: 60,
    reboot: "keeps",
    escalates: true,
  },
};

/** A power or network failure. Its delay includes the wait for nodes that fail together. */
export const outage: FaultType = {
  kind: "node_down",
  component: () => ["node", ""],
  text: "not responding",
  delaySeconds: 60,
  reboot: "keeps",
};

export const componentNames: RegExp = /GPU \d|md\d|mlx5_\d|\/data\d/g;

/** What is really wrong with a host, whether or not a server knows it. */
export interface Fault {
  readonly type: FaultType;
  readonly subject: string;
  readonly component: string;
  readonly since: number;
  criticalSince: number | null;
  /** When the host stopped showing it. */
  clearedAt: number | null;
  /** A reboot has hidden it, and no operator has released the node. */
  isHidden: boolean;
  /** When the automation drained the node after a reboot had hidden it. */
  drainedAt?: number;
  /** When a server last received it; 0 if none has. */
  reportedAt: number;
  /** When a leader had last seen it as critical for longer than its alert delay; 0 if none has. */
  confirmedAt: number;
}
