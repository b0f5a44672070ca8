import { imageAdvice, podDriveAdvice } from "@ringrift/probe-kit/internal";
import { advise, type Remedy, remedyText } from "@ringrift/protocol/internal";
import { faultByRule, type HostFault } from "./host-fault.ts";

/** What sysfs and the list of mounts say of a disk; a field is absent where they do not. */
export interface DiskFacts {
  /** Another machine holds its data: iSCSI, Fibre Channel, NVMe over a network, Ceph, a cloud. */
  readonly isRemote?: boolean;
  readonly mountedBy?: "host" | "pods";
}

/** Tells the volumes of other machines and of pods from the drives of this node. */
export interface Volumes {
  /** Takes every message, for what it says of a disk. */
  learn(message: string, at: number): void;
  /** The fault as it is where its disk is a drive of this node, and else that of a volume. */
  judge(fault: HostFault, at: number): HostFault;
  /** True where the fault of a volume says all that the one with this key says. */
  covers(volume: string, key: string): boolean;
}

const maxNames = 512;
/** For so long, a broken connection explains errors of disks that nothing else is known of. */
const nearSeconds = 300;
const ofDisk = /^(?:io_error|read_only|filesystem_error)\/(.+)/;
const remoteName = /^(?:[nr]bd|drbd)\d/;
/** Drives are unit 0 of their target. Storage servers and hypervisors count on from there. */
const remoteUnit = /^\d+:0:0:[1-9]/;
const remoteHost = /^scsi(?: host)?(\d+) ?: (?:iSCSI Initiator|SRP\.T10)/;
/** The disks of Azure, Google and Oracle. */
const cloudDisk =
  /^scsi (\d+):\S+ Direct-Access +(?:Msft +Virtual Disk|Google +PersistentDisk|ORACLE +BlockVolume)/;
const fabric =
  /^nvme (nvme\d+): (new ctrl|starting error recovery|Reconnecting in|Failed reconnect|pci function)/;
const brokenConnection =
  /^(?:connection\d+:\d+: (?:ping timeout|detected conn)|session\d+: session recovery)/;
const failingDrive =
  /^(?:ata[\d.]+: (?:exception|failed command|disable)|mpt\dsas_cm\d+: (?:log_info|remov))/;
/** The disk has no size any more, or the kernel ended its file system since it went away. */
const gone = / limit=0\b|shut down requested \(2\)|Block device removal/;
const ofMedium: Remedy = [
  advise.note("This is removable media (USB drive, memory card or BMC virtual media), not a node fault."),
];
const ofPods = [
  advise.note("The volume belongs to a pod."),
  advise.task("Restart the pod and check the storage backend. This is not a node fault."),
];

/** The remedies that a fault can get from the kind of its volume. */
export const volumeRemedies: readonly Remedy[] = [ofMedium, ofPods, imageAdvice, podDriveAdvice];

/** @param lookAt Asked at most once a minute for a disk, and only for one that has errors. */
export function createVolumes(lookAt: (disk: string) => DiskFacts): Volumes {
  /** `host7`, `nvme2` and `sdb`, as far as the log shows that they are remote. */
  const remote = new Set<string>();
  const removable = new Set<string>();
  const looks = new Map<string, { readonly facts: DiskFacts; readonly at: number }>();
  let connectionAt = Number.NEGATIVE_INFINITY;
  let driveAt = Number.NEGATIVE_INFINITY;
  let last = { disk: "", at: Number.NEGATIVE_INFINITY, facts: {} as DiskFacts };

  function mark(name: string, isRemote: boolean): void {
    if (!isRemote) remote.delete(name);
    else if (remote.size < maxNames) remote.add(name);
  }

  function factsOf(name: string, at: number): DiskFacts {
    const known = looks.get(name);
    if (known !== undefined && at - known.at < 60) return known.facts;
    if (looks.size >= maxNames) looks.clear();
    // A disk that is gone by now is still what it was.
    const before = known !== undefined && at - known.at < nearSeconds ? known.facts : {};
    const facts = { ...before, ...lookAt(name) };
    looks.set(name, { facts, at });
    return facts;
  }

  const isRemoteUnit = (unit: string): boolean =>
    remoteUnit.test(unit) || remote.has(`host${unit.split(":")[0]}`);

  /** Another disk may get the name of one that was detached. */
  function learnDisk(unit: string, disk: string, message: string): void {
    mark(disk, isRemoteUnit(unit));
    if (message.endsWith("Attached SCSI disk")) removable.delete(disk);
    if (message.endsWith("Attached SCSI removable disk") && removable.size < maxNames) removable.add(disk);
  }

  /** The log does not say what a mapped disk lies on, so it counts as the last volume unless its mounts differ. */
  function liesOnLast(disk: string, { mountedBy, isRemote }: DiskFacts, at: number): boolean {
    if (!disk.startsWith("dm-") || at - last.at > nearSeconds) return false;
    return (
      mountedBy === undefined ||
      (mountedBy === last.facts.mountedBy && (mountedBy === "pods" || isRemote === true))
    );
  }

  function isRemoteByLog(disk: string, reason: string, facts: DiskFacts, at: number): boolean {
    if (remoteName.test(disk) || remote.has(disk) || remote.has(/^nvme\d+/.exec(disk)?.[0] ?? ""))
      return true;
    if (disk.includes(":")) return isRemoteUnit(disk);
    if (liesOnLast(disk, facts, at)) return true;
    const isSilent = /^x?[sv]d/.test(disk) && at - driveAt > nearSeconds;
    return isSilent && (gone.test(reason) || at - connectionAt <= nearSeconds);
  }

  function ofVolume(fault: HostFault, disk: string, facts: DiskFacts, at: number): HostFault {
    const isBroken = fault.kind === "volume" || fault.kind === "io_error" || gone.test(fault.reason);
    const goesOn = (disk === last.disk && at - last.at <= nearSeconds) || liesOnLast(disk, facts, at);
    const subject = goesOn ? last.disk : disk;
    if (isBroken) last = { disk: subject, at, facts: subject === disk ? facts : last.facts };
    if (isBroken && !subject.startsWith("dm-")) mark(subject, true);
    return faultByRule("volume", fault.reason, {
      subject,
      ...(isBroken || goesOn ? {} : { summary: "The file system on volume % is corrupted or read-only" }),
      ...(facts.mountedBy === "pods" ? { severity: "info", remedy: ofPods } : {}),
    });
  }

  return {
    learn: (message, at) => {
      if (!/^(?:sd |scsi|nvme |connection|session|ata|mpt)/.test(message)) return;
      const [, unit, disk] = /^sd (\S+): \[(\w+)\]/.exec(message) ?? [];
      if (unit !== undefined && disk !== undefined) learnDisk(unit, disk, message);
      const host = (remoteHost.exec(message) ?? cloudDisk.exec(message))?.[1];
      if (host !== undefined) mark(`host${host}`, true);
      const [, controller, words] = fabric.exec(message) ?? [];
      if (controller !== undefined) mark(controller, words !== "pci function");
      if (brokenConnection.test(message)) connectionAt = at;
      if (failingDrive.test(message)) driveAt = at;
    },
    judge: (fault, at) => {
      if (fault.kind !== "volume" && !ofDisk.test(fault.key)) return fault;
      const disk = wholeDisk(fault.subject);
      if (disk.startsWith("loop")) return { ...fault, severity: "info", advice: remedyText(imageAdvice) };
      const facts = factsOf(fault.subject, at);
      if (removable.has(disk) && fault.kind === "io_error" && facts.mountedBy === undefined)
        return { ...fault, severity: "info", advice: remedyText(ofMedium) };
      const isOfFiles = fault.kind === "read_only" || fault.kind === "filesystem_error";
      // The node needs its own file systems, wherever their data lies.
      if (isOfFiles && facts.mountedBy === "host") return fault;
      const isRemote =
        fault.kind === "volume" || (facts.isRemote ?? isRemoteByLog(disk, fault.reason, facts, at));
      if (isRemote) return ofVolume(fault, disk, facts, at);
      return isOfFiles && facts.mountedBy === "pods"
        ? { ...fault, severity: "warning", advice: remedyText(podDriveAdvice) }
        : fault;
    },
    covers: (volume, key) => {
      const name = ofDisk.exec(key)?.[1];
      if (name === undefined || wholeDisk(name) !== volume) return false;
      return key.startsWith("io_error/") || looks.get(name)?.facts.mountedBy !== "host";
    },
  };
}

function wholeDisk(name: string): string {
  return (
    /^(?:x?[shv]d[a-z]+|nvme\d+n\d+|(?:[nr]bd|loop)\d+)/.exec(name.replace(/(?<=^nvme\d+)c\d+/, ""))?.[0] ??
    name
  );
}
