import { join } from "node:path";
import { listKernelFolder, orProblem, readIfPossible, readWaitingRecord } from "@ringrift/probe-kit/internal";
import { type Card, type Slots, slotOf } from "../parts/cards.ts";
import { isBondMember } from "../parts/ethernet.ts";
import { portsOfCard, upFlag } from "./rdma-devices.ts";
import type { Uplink } from "./uplinks.ts";

/** A card can have hundreds of representors. */
const maxInterfaces = 512;

/**
 * Reads the uplinks of RoCE cards whose RDMA device has many ports. There, a dead uplink and an unused representor
 * are both `Disabled`, and only the network interfaces tell them apart.
 */
export async function readUplinks(sysRoot: string, { cards }: Slots, signal: AbortSignal): Promise<Uplink[]> {
  const pathOf = ({ address }: Card, ...names: string[]): string =>
    join(sysRoot, "bus/pci/devices", address, ...names);
  const list = async (path: string): Promise<readonly string[]> => {
    const names = await orProblem(listKernelFolder(path, signal));
    return Array.isArray(names) ? names : [];
  };

  async function uplinkName(card: Card): Promise<string | undefined> {
    const names = await list(pathOf(card, "net"));
    for (const name of names.slice(0, maxInterfaces)) {
      // Representors are called `pf0vf1` or `pf0sf1`. The read takes the kernel's network lock, so it may block.
      const role = await orProblem(readWaitingRecord(pathOf(card, "net", name, "phys_port_name"), signal));
      if (typeof role === "string" ? /^p\d+$/.test(role.trim()) : names.length === 1) return name;
    }
    return undefined;
  }

  async function readUplink(card: Card, device: string): Promise<Uplink[]> {
    const name = await uplinkName(card);
    // The check of parts reports the members of a bond.
    if (name === undefined || isBondMember(sysRoot, name)) return [];
    const read = (file: string): Promise<string | null> =>
      readIfPossible(pathOf(card, "net", name, file), signal);
    const [flags, state] = [Number(await read("flags")), (await read("operstate"))?.trim()];
    if (state !== "up" && state !== "down") return [];
    return [{ name, device, card, isEnabled: (flags & upFlag) !== 0, isUp: state === "up" }];
  }

  const uplinks: Uplink[] = [];
  const ethernet = cards.filter(({ kind }) => kind === "ethernet");
  for (const owner of ethernet.filter(({ hasDevice }) => hasDevice)) {
    const [device] = await list(pathOf(owner, "infiniband"));
    if (
      device === undefined ||
      (await list(pathOf(owner, "infiniband", device, "ports"))).length <= portsOfCard
    )
      continue;
    const planes = ethernet.filter(
      (card) => card === owner || (!card.hasDevice && slotOf(card) === slotOf(owner)),
    );
    for (const card of planes) uplinks.push(...(await readUplink(card, device)));
  }
  return uplinks;
}
