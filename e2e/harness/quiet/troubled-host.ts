import { appendFileSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";

/** Something that happens to a host and ends by itself. */
interface Trouble {
  readonly seconds: number;
  begin(host: TroubledHost): void;
  end(host: TroubledHost): void;
}

/** A fault of which people must hear. It lasts until somebody repairs it. */
export interface HostFault {
  /** What its alerts may be called. */
  readonly kinds: RegExp;
  readonly withinSeconds: number;
  /** Checks wait for it in real time. */
  readonly hangs?: true;
  begin(host: TroubledHost): void;
  end(host: TroubledHost): void;
}

const memoryKilobytes = 2048 * 1024 ** 2;
/** Errors of programs, as the driver logs them. */
const programErrors = [
  { xid: 31, program: "python3", text: "Ch 00000008, intr 00000000. MMU Fault: ENGINE GRAPHICS faulted" },
  { xid: 13, program: "gmx_mpi", text: "Graphics SM Warp Exception on (GPC 0, TPC 0): Out Of Range Address" },
  { xid: 43, program: "all_reduce_perf", text: "Ch 00000010" },
] as const;

/** A training host on which ordinary things happen. Its kernel log has the time of `now`, in milliseconds since 1970. */
export class TroubledHost extends TrainingHost {
  readonly #root: string;
  readonly #name: string;
  readonly #now: () => number;

  constructor(root: string, name: string, now: () => number = Date.now) {
    super(root, { name });
    this.#root = root;
    this.#name = name;
    this.#now = now;
  }

  override log(message: string): void {
    const at = new Date(this.#now()).toISOString().replace(/\.\d+Z$/, "Z");
    appendFileSync(join(this.#root, "dev/kmsg"), `${at} ${this.#name} kernel: ${message}\n`);
  }

  /** One line of the driver for each of the GPUs. */
  logXid(xid: number, program: string, text: string): void {
    for (const { busId, index } of this.gpus)
      this.log(
        `NVRM: Xid (PCI:${busId.slice(0, -2)}): ${xid}, pid=${10_000 + index * 8}, name=${program}, ${text}`,
      );
  }

  change(path: string, change: (text: string) => string): void {
    this.write(path, change(readFileSync(join(this.#root, path), "utf8")));
  }

  /** Whoever reads the file meanwhile sees the old text or the new one. */
  write(path: string, content: string | Buffer): void {
    const place = join(this.#root, path);
    writeFileSync(`${place}.next`, content);
    renameSync(`${place}.next`, place);
  }
}

/** A GPU that does not answer on the PCI bus, and that its driver does not list. The kernel log says nothing of it. */
function setGpu(host: TroubledHost, index: number, isThere: boolean): void {
  const config = `sys/bus/pci/devices/${host.gpus[index]?.busId}/config`;
  host.write(config, isThere ? "registers" : Buffer.alloc(64, 0xff));
  host.list([index], isThere);
}

function setPort(host: TroubledHost, isUp: boolean): void {
  const port = "sys/class/infiniband/mlx5_0/ports/1";
  host.change(`${port}/state`, () => (isUp ? "4: ACTIVE\n" : "1: DOWN\n"));
  host.change(`${port}/phys_state`, () => (isUp ? "5: LinkUp\n" : "2: Polling\n"));
  if (isUp) return;
  for (const counter of ["link_downed", "link_error_recovery"])
    host.change(`${port}/counters/${counter}`, (count) => `${Number(count) + 1}\n`);
}

function setPressure(host: TroubledHost, resource: string, percent: string): void {
  host.change(`proc/pressure/${resource}`, (text) => text.replace(/avg(10|60)=[\d.]+/g, `avg$1=${percent}`));
}

/** What no person needs to hear of. */
export const ordinaryTroubles: Readonly<Record<string, Trouble>> = {
  "a GPU is reset between two jobs": {
    seconds: 6,
    begin: (host) => setGpu(host, 3, false),
    end: (host) => setGpu(host, 3, true),
  },
  "an InfiniBand port trains its link again": {
    seconds: 10,
    begin: (host) => setPort(host, false),
    end: (host) => setPort(host, true),
  },
  "an NVLink trains again": {
    seconds: 10,
    begin: (host) =>
      host.change("usr/share/nvidia-smi/links", (text) =>
        text.replace("Link 0: 26.562 GB/s", "Link 0: <inactive>"),
      ),
    end: (host) => {
      host.change("usr/share/nvidia-smi/links", (text) =>
        text.replace("Link 0: <inactive>", "Link 0: 26.562 GB/s"),
      );
      host.change("usr/share/nvidia-smi/link-errors", (text) =>
        text.replace(/(?<=Recovery Errors: )\d+/, (count) => String(Number(count) + 1)),
      );
    },
  },
  "three programs fail on all GPUs": {
    seconds: 3,
    begin: (host) => {
      for (const { xid, program, text } of programErrors) host.logXid(xid, program, text);
    },
    end: () => undefined,
  },
  "memory is nearly full": {
    seconds: 40,
    begin: (host) =>
      host.change("proc/meminfo", (text) =>
        text.replace(/MemAvailable: \d+/, `MemAvailable: ${Math.round(memoryKilobytes * 0.015)}`),
      ),
    end: (host) =>
      host.change("proc/meminfo", (text) =>
        text.replace(/MemAvailable: \d+/, `MemAvailable: ${Math.round(memoryKilobytes / 3)}`),
      ),
  },
  "disks and processors are busy": {
    seconds: 60,
    begin: (host) => {
      for (const resource of ["io", "cpu"]) setPressure(host, resource, "95.00");
    },
    end: (host) => {
      for (const resource of ["io", "cpu"]) setPressure(host, resource, "0.00");
    },
  },
};

const recovery = "GPU recovery action changed from 0x0 (None) to 0x2 (Node Reboot Required)";

/** What people must hear of, and how soon. */
export const hostFaults: Readonly<Record<string, HostFault>> = {
  "8 GPUs fall off the bus with Xid 79 and 154": {
    kinds: /^gpu/,
    withinSeconds: 12,
    begin: (host) => {
      host.begin("lost");
      host.logXid(154, "python3", recovery);
    },
    end: (host) => host.repair(),
  },
  "a GPU is lost without an Xid": {
    kinds: /^gpu/,
    withinSeconds: 75,
    begin: (host) => setGpu(host, 5, false),
    end: (host) => {
      setGpu(host, 5, true);
      host.repair();
    },
  },
  "a GPU falls off the bus with Xid 79": {
    kinds: /^gpu/,
    withinSeconds: 12,
    // Not the one that was lost before: people know that one.
    begin: (host) => host.begin("lost", [2]),
    end: (host) => host.repair(),
  },
  "a file system becomes read-only": {
    kinds: /^filesystem_read_only$/,
    withinSeconds: 12,
    begin: (host) => host.log("EXT4-fs (nvme0n1): Remounting filesystem read-only"),
    end: (host) => host.log("EXT4-fs (nvme0n1): re-mounted 0000 r/w. Quota mode: none."),
  },
  "an InfiniBand port stays down": {
    kinds: /^port/,
    withinSeconds: 75,
    begin: (host) => setPort(host, false),
    end: (host) => setPort(host, true),
  },
  "nvidia-smi hangs": {
    kinds: /^(gpu|check_gave_no_result)/,
    withinSeconds: 130,
    hangs: true,
    begin: (host) => host.hang(true),
    end: (host) => host.hang(false),
  },
};
