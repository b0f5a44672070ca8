// core: pure

import type { HostParts } from "@ringrift/probe-kit";
import type { Part } from "@ringrift/probe-kit/internal";
import { byVersion } from "@ringrift/probe-kit/internal";
import type { SmiReport } from "@ringrift/probes-gpu/internal";
import { counted, type HostProfile } from "@ringrift/protocol/internal";

/** What the firmware and the kernel say of a host. An empty text is unknown. */
export interface HostIdentity {
  /** Maker and model. */
  readonly hardware: string;
  readonly board: string;
  readonly cpuModel: string;
  readonly kernel: string;
  /** As the firmware writes it: `05/31/2024`. */
  readonly biosDate: string;
  readonly cards: readonly { readonly type: string; readonly firmware: string }[];
}

/** Without a name at all, nothing says that it is a real machine. */
const virtualMachine =
  /^$|Amazon EC2|Google|Virtual|QEMU|KVM|VMware|OpenStack|Xen|Nutanix|Cloud|DigitalOcean|Hetzner vServer|oVirt|RHEV/i;
/** What makers leave in the firmware of any model. */
const placeholder = /O\.E\.M|Default string|System Product Name|Super Server/i;

/** The host as the servers compare it with others. Null until its GPUs are known: they are part of its model. */
export function hostProfile(
  identity: HostIdentity,
  parts: Pick<HostParts, "known" | "whole">,
  report: SmiReport | null,
): HostProfile | null {
  const gpuModel = commonModel(parts.known("gpu")) ?? (parts.whole("gpu")?.length === 0 ? "" : null);
  if (gpuModel === null) return null;
  const size = (kind: Parameters<HostParts["whole"]>[0]): number[] | null => sizesOf(parts.whole(kind));
  // A CPU that is offline, and a card without its driver, have faults of their own.
  const [cpus] = (size("cpu") ?? []).filter((online) => online >= (parts.known("cpu")[0]?.size ?? 0));
  const cardsWork = parts.whole("card")?.every((card) => card.size !== 0) === true;
  const [rdmaRate] = size("infiniband") ?? [];
  const [memoryBytes] = size("memory") ?? [];
  const isVirtual = virtualMachine.test(identity.hardware);
  // All sizes of a cloud's machines may have one name.
  if (isVirtual && cpus === undefined) return null;
  const variant = isVirtual ? `${cpus} CPUs` : placeholder.test(identity.hardware) ? identity.board : "";
  const hardware = {
    gpus: gpuText(parts.whole("gpu"), gpuModel),
    memory: memoryBytes === undefined ? "" : `${Math.round(memoryBytes / 2 ** 30)} GiB of memory`,
    cpus: cpus === undefined ? "" : amount(cpus, "CPU"),
    rdma: rdmaText(parts.whole("rdma-card"), parts.whole("infiniband")),
    rdmaRate: rdmaRate === undefined ? "" : `RDMA at ${rdmaRate} Gb/s`,
    drives: countText(cardsWork ? size("drive") : null, "NVMe drive"),
    // The provider chooses processors, ports and firmware of a virtual machine, and changes them.
    ...(isVirtual
      ? {}
      : {
          cpu: shortCpuName(identity.cpuModel),
          ethernet: ethernetText(cardsWork ? size("ethernet") : null),
        }),
  };
  const versions = {
    "GPU driver": report?.driverVersion ?? "",
    kernel: identity.kernel.replace(/\.(?:x86_64|aarch64)$/, ""),
    ...(isVirtual ? {} : firmwareOf(identity, report)),
  };
  return {
    model: [identity.hardware, variant, gpuModel].filter((text) => text !== "").join(", "),
    hardware: bounded(hardware),
    versions: bounded(versions),
    accepted: Object.fromEntries(parts.known("profile").map(({ id, name }) => [id, name])),
  };
}

/** The profile as parts, which is how an acceptance is saved. */
export function profileParts(profile: HostProfile | null): readonly Part[] | null {
  if (profile === null) return null;
  // What the host cannot tell now stays accepted.
  return Object.entries({ ...profile.hardware, ...profile.versions }).map(([id, text]) => {
    return { id, name: text || (profile.accepted[id] ?? ""), place: id, model: "", size: 1 };
  });
}

function bounded(texts: Readonly<Record<string, string>>): Record<string, string> {
  const entries = Object.entries(texts).slice(0, 16);
  return Object.fromEntries(entries.map(([name, text]) => [name.slice(0, 100), text.slice(0, 100)]));
}

/** Of the parts that work, the largest first; null where one could not be read. */
function sizesOf(parts: readonly Part[] | null): number[] | null {
  if (parts === null || parts.some(({ size }) => size === null)) return null;
  return parts.flatMap(({ size }) => size || []).sort((a, b) => b - a);
}

function commonModel(gpus: readonly Part[]): string | undefined {
  const byModel = Map.groupBy(
    gpus.filter(({ model }) => model !== ""),
    ({ model }) => model,
  );
  return [...byModel].sort(([a, as], [b, bs]) => bs.length - as.length || (a < b ? -1 : 1))[0]?.[0];
}

/** A GPU on the bus that does not answer counts: it has a fault of its own. */
function gpuText(gpus: readonly Part[] | null, usual: string): string {
  if (gpus === null) return "";
  const others = gpus.filter(({ model }) => model !== "" && model !== usual).length;
  return `${amount(gpus.length - others, "GPU")}${others === 0 ? "" : ` and ${others} of another model`}`;
}

/** By the cards on the bus where it shows them: a pod may have their ports. */
function rdmaText(cards: readonly Part[] | null, ports: readonly Part[] | null): string {
  if (cards === null) return "";
  return cards.length > 0 ? amount(cards.length, "RDMA card") : countText(ports, "RDMA port");
}

/** Only the fastest port: how many have a cable differs from rack to rack. */
function ethernetText(rates: readonly number[] | null): string {
  const [fastest = 0] = rates ?? [];
  return fastest < 10 ? "" : `Ethernet at ${fastest / 1000} Gb/s`;
}

function countText(parts: readonly unknown[] | null, what: string): string {
  return parts === null ? "" : amount(parts.length, what);
}

function amount(count: number, what: string): string {
  return count === 0 ? `no ${what}` : counted(count, what);
}

function shortCpuName(model: string): string {
  const name = model.replace(/\((?:R|TM)\)| CPU\b| @.*|\s\d+-Core.*/gi, "").replace(/\s+/g, " ");
  return name === "" || name === "unknown" ? "" : `the processor ${name}`;
}

/** Of several GPUs or cards, the oldest. */
function firmwareOf({ biosDate, cards }: HostIdentity, report: SmiReport | null): Record<string, string> {
  const oldest = (versions: readonly string[]): string =>
    versions.filter((version) => /^\w+\.\w/.test(version)).sort(byVersion)[0] ?? "";
  const [, month, day, year] = /^(\d\d)\/(\d\d)\/(\d{4})$/.exec(biosDate) ?? [];
  const ofCards = [...Map.groupBy(cards, ({ type }) => type)].map(([type, alike]) => [
    `${type} firmware`,
    oldest(alike.map(({ firmware }) => firmware)),
  ]);
  return {
    VBIOS: oldest(report?.gpus.map(({ vbios }) => vbios) ?? []),
    BIOS: year === undefined ? "" : `${year}-${month}-${day}`,
    ...Object.fromEntries(ofCards),
  };
}
