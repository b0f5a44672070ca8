import { arch, cpus, release } from "node:os";
import { join } from "node:path";
import type { HostParts } from "@ringrift/probe-kit";
import {
  type Check,
  type Clock,
  followLinks,
  type HostTrees,
  type Judgement,
  readIfPossible,
  type Started,
} from "@ringrift/probe-kit/internal";
import type { LatestGpuReport } from "@ringrift/probes-gpu/internal";
import { advise } from "@ringrift/protocol/internal";
import { type HostIdentity, hostProfile, profileParts } from "./host-profile.ts";

/** What the host is. Empty texts are left out: they are unknown, not blank. */
export interface MachineFacts {
  readonly distribution: string;
  readonly kernel: string;
  readonly architecture: string;
  readonly cpuModel: string;
  /** Maker and model of the server. */
  readonly hardware: string;
}

/** The `PRETTY_NAME` of an os-release file without its quotes; empty where there is none. */
export function parseDistribution(text: string): string {
  const value = /^PRETTY_NAME=(.*)$/m.exec(text)?.[1]?.trim() ?? "";
  return value.replace(/^(["'])(.*)\1$/, "$2");
}

/** What a host is has no fault by itself: the servers compare it with others. */
export function judgeMachine(facts: MachineFacts): Judgement {
  const known = Object.entries(facts).filter(([, text]) => text.trim() !== "");
  if (known.length === 0) {
    return {
      faults: [],
      absence: "unknown",
      reason: "the operating system provides no host information",
      remedy: [advise.note("No action required. This node is excluded from peer comparison.")],
    };
  }
  return {
    faults: [],
    reason: known.map(([, text]) => text).join(", "),
    details: Object.fromEntries(known),
  };
}

export interface MachineOptions extends Pick<HostTrees, "procRoot" | "sysRoot" | "etcRoot" | "hostRoot"> {
  readonly parts: HostParts;
  readonly latest: LatestGpuReport;
}

/** Firmware changes only with a reset of its card or a reboot. */
const firmwareEverySeconds = 3600;

export const machineCheck: Check<MachineOptions & Clock> = {
  name: "machine",
  title: "Host information",
  reads:
    "/etc/os-release, /sys/class/dmi/id, kernel version, CPU model, firmware versions, and the hardware inventory from other checks",
  intervalSeconds: 3600,
  timeoutSeconds: 5,
  cost: "about 2 ms on the first run and hourly; otherwise 0.1 ms",
  comparesParts: true,
  faults: [],
  readings: [],
  start,
};

function start(options: MachineOptions & Clock): Started {
  const { nowSeconds } = options;
  const { procRoot, sysRoot, etcRoot, hostRoot, parts, latest } = options;
  let identity: HostIdentity | null = null;
  let identityAt = 0;
  let cardNames = "";
  const profile = () =>
    identity === null ? null : hostProfile(identity, parts, latest.peek()?.report ?? null);
  parts.setProfile(() => profileParts(profile()));
  let waitsForGpus = false;
  const knownCards = () => parts.known("infiniband").map(({ id }) => id.split(/[/:]/)[0] ?? "");
  const knownVbios = () =>
    Object.fromEntries(latest.peek()?.report?.gpus.map((gpu) => [gpu.uuid, gpu.vbios]) ?? []);
  let reported: { cards: string; vbios: Record<string, string> } | null = null;
  /** Other checks can find an adapter or a GPU long before this one is due again. */
  const hasNews = (): boolean =>
    reported !== null &&
    (knownCards().join() !== reported.cards ||
      Object.entries(knownVbios()).some(([uuid, vbios]) => reported?.vbios[uuid] !== vbios));

  async function readIdentity(cards: readonly string[], signal: AbortSignal): Promise<HostIdentity> {
    const read = async (...path: string[]) => (await readIfPossible(join(...path), signal))?.trim() ?? "";
    const dmi = (name: string) => read(sysRoot, "class/dmi/id", name);
    const ofCard = (card: string, name: string) => read(sysRoot, "class/infiniband", card, name);
    return {
      hardware: `${await dmi("sys_vendor")} ${await dmi("product_name")}`.trim(),
      board: await dmi("board_name"),
      biosDate: await dmi("bios_date"),
      cpuModel: identity?.cpuModel ?? cpus()[0]?.model.trim() ?? "",
      kernel: (await read(procRoot, "sys/kernel/osrelease")) || release(),
      cards: await Promise.all(
        cards.map(async (card) => ({
          type: (await ofCard(card, "hca_type")) || "RDMA",
          firmware: await ofCard(card, "fw_ver"),
        })),
      ),
    };
  }

  return {
    isOutdated: () => (waitsForGpus && latest.peek() !== null) || hasNews(),
    async check(signal) {
      waitsForGpus = latest.peek() === null;
      const [cards, vbios] = [knownCards(), knownVbios()];
      reported = { cards: cards.join(), vbios };
      const isOld = cards.join() !== cardNames || Math.abs(nowSeconds() - identityAt) >= firmwareEverySeconds;
      if (identity === null || isOld) {
        identity = await readIdentity(cards, signal);
        [identityAt, cardNames] = [nowSeconds(), cards.join()];
      }
      const { kernel, cpuModel, hardware } = identity;
      const osRelease = await readIfPossible(followLinks(hostRoot, join(etcRoot, "os-release")), signal);
      const distribution = parseDistribution(osRelease ?? "");
      const judgement = judgeMachine({ distribution, kernel, architecture: arch(), cpuModel, hardware });
      const details = { ...judgement.details, profile: profile(), vbios, adapters: identity.cards };
      return { judgement: { ...judgement, details } };
    },
  };
}
