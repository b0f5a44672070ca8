import type { Shape } from "@ringrift/protocol";
import { z } from "zod";
import {
  acceptParts,
  compareParts,
  type KnownPart,
  type Part,
  replaceParts,
  type ShortPart,
} from "./known-parts.ts";

type PartKind =
  | "gpu"
  | "nvlink"
  | "infiniband"
  | "further-port"
  | "ethernet"
  | "bond-member"
  | "drive"
  | "array"
  | "mount"
  | "memory"
  | "cpu"
  | "card"
  | "rdma-card"
  | "pcie-link"
  | "acs-port"
  | "uplink"
  | "roce-address"
  | "service"
  | "slurmd"
  | "source"
  | "profile";

const text = z.string().max(300);
const names = z.array(text).max(256);
const part = z.object({
  id: text,
  place: text,
  name: text,
  serial: text.optional(),
  model: text,
  size: z.number().min(0),
  accepted: z.boolean(),
  use: z.object({ devices: names, mounts: names, unmounted: names, port: text.optional() }).optional(),
});

export const partsMemorySchema = z.object({
  version: z.literal(1),
  parts: z.record(text, z.array(part).max(2048)),
});
/** The parts of a host by their kind, as they are saved. */
export interface PartsMemory extends Shape<typeof partsMemorySchema> {}

/** Where the parts are saved: a state file of `@ringrift/program` is one. */
export interface PartsFile {
  load(onLateLoad?: (saved: PartsMemory) => void): PartsMemory | null;
  save(memory: PartsMemory): void;
  flushed(): Promise<void>;
}

/** What the host is made of, over restarts and reboots. */
export interface HostParts {
  /**
   * Takes the parts of one kind as they are.
   * @param isReplaced True for a known part that is to be forgotten, since others have taken its place.
   * @returns those that are missing or do too little
   */
  update(
    kind: PartKind,
    seen: readonly Part[],
    isReplaced?: (part: KnownPart) => boolean,
  ): readonly ShortPart[];
  /** The parts of one kind that are remembered, working or not. */
  known(kind: PartKind): readonly KnownPart[];
  /** The parts of one kind as they were seen last; null before that, and while one of them is missing or does too little. */
  whole(kind: PartKind): readonly Part[] | null;
  /** Names what an operator accepts along with the parts, and what follows from them. It is `known("profile")` from then on. */
  setProfile(read: () => readonly Part[] | null): void;
  /** Takes all parts as right that were seen last. Resolves once that is saved. */
  accept(): Promise<void>;
  /** Grows with each {@link accept}: faults that were found before are to be judged again. */
  readonly acceptances: number;
}

/** @param file Without one, the parts are remembered until the process ends. */
export function createHostParts(file: PartsFile | null = null): HostParts {
  const known = new Map(Object.entries(file?.load(restore)?.parts ?? {}));
  const lastSeen = new Map<PartKind, readonly Part[]>();
  const withShort = new Set<PartKind>();
  let readProfile = (): readonly Part[] | null => null;
  let acceptances = 0;
  const save = (): void => file?.save({ version: 1, parts: Object.fromEntries(known) });
  /** The saved baseline replaces the provisional one. The next `update` adds any new components again. */
  function restore(saved: PartsMemory): void {
    for (const [kind, parts] of Object.entries(saved.parts)) known.set(kind, parts);
    save();
  }
  return {
    update: (kind, seen, isReplaced = () => false) => {
      lastSeen.set(kind, seen);
      const before = known.get(kind) ?? [];
      const kept = before.some(isReplaced) ? replaceParts(before, seen, isReplaced) : before;
      const compared = compareParts(kept, seen);
      if (compared.known !== before) {
        known.set(kind, compared.known);
        save();
      }
      if (compared.short.length > 0) withShort.add(kind);
      else withShort.delete(kind);
      return compared.short;
    },
    known: (kind) => known.get(kind) ?? [],
    whole: (kind) => (withShort.has(kind) ? null : (lastSeen.get(kind) ?? null)),
    setProfile: (read) => {
      readProfile = read;
    },
    accept: async () => {
      for (const [kind, seen] of lastSeen) known.set(kind, acceptParts(known.get(kind) ?? [], seen));
      withShort.clear();
      const profile = readProfile();
      if (profile !== null) known.set("profile", acceptParts([], profile));
      acceptances += 1;
      save();
      await file?.flushed();
    },
    get acceptances() {
      return acceptances;
    },
  };
}
