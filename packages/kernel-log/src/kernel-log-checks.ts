import {
  type Check,
  type Checked,
  gpuReading,
  reading,
  type SourceAccess,
  type Started,
  withGpuIndexes,
} from "@ringrift/probe-kit/internal";
import { readGpuHardware } from "@ringrift/probes-gpu/internal";
import { hostFaultKinds } from "./core/host-fault.ts";
import { judgeKernelLog, judgeXids, type KernelLogEvidence } from "./core/judge-kernel-log.ts";
import type { LogHost } from "./log-host.ts";

export type LogNeeds = Pick<
  LogHost,
  "kernelLog" | "expectedGpus" | "roster" | "procRoot" | "sysRoot" | "nowSeconds"
> &
  Partial<Pick<LogHost, "latest" | "coverage">>;

/** More lines of a fault that is already reported wait at least this long. */
const recountSeconds = 5;

const ofLog = { intervalSeconds: 30, timeoutSeconds: 5, cost: "microseconds per new line" } as const;

export const xidCheck: Check<LogNeeds> = {
  name: "xid",
  title: "GPU errors in the kernel log",
  reads: "kernel log: Xid and SXid messages from the NVIDIA driver",
  ...ofLog,
  notes:
    "Messages logged before the agent started are evaluated once nvidia-smi has responded or timed out, because the GPU may have recovered. New messages are evaluated immediately. A reboot clears every fault except `gpu_fails_programs`, and a GPU reset clears faults that required a reset, as does the recovery action None 60 s after the error. Otherwise, a fault expires after 24 hours if it requires a reset, after 7 days if it is more severe, and after 10 minutes if it is less severe. To clear a fault after a repair, run `echo 'ringrift: cleared BUS_ID' > /dev/kmsg`. An error that requires a reset or reboot escalates to a hardware inspection when it is seen in a third boot; the count resets after 30 days without the error.",
  isSaidOutright: () => true,
  faults: [
    "gpu_lost",
    "gpu_needs_reset",
    "gpu_broken",
    "nvlink_fabric_error",
    "gpu_error",
    "gpu_program_error",
    "gpu_fails_programs",
  ],
  readings: [
    gpuReading("xid_errors_total", "GPU errors in the kernel log, by Xid code", "xid"),
    reading(
      "nvswitch_sxid_errors_total",
      "NVSwitch errors in the kernel log, by SXid code",
      "switch",
      "sxid",
    ),
  ],
  start(host) {
    const { roster, procRoot, sysRoot } = host;
    let gpus = (host.expectedGpus ?? 0) > 0;
    const watch = watching(host, {
      changesOf: ({ faults }) => faults.changes.gpu + roster.changes,
      countOf: ({ faults }) => faults.counted.gpu,
      judge: (view, logWanted, now) => ({
        judgement: withGpuIndexes(judgeXids(view, { logWanted, gpus }, roster, now), roster.numberOf),
        gpuErrors: view.faults.errors(now),
      }),
    });
    return {
      ...watch,
      async check(signal) {
        if (!gpus) {
          const { pciGpus, driverLoaded } = await readGpuHardware(procRoot, sysRoot, signal);
          gpus = driverLoaded || (pciGpus?.length ?? 0) > 0;
        }
        return await watch.check(signal);
      },
    };
  },
};

export const kernelLogCheck: Check<LogNeeds> = {
  name: "kernel-log",
  title: "Host faults in the kernel log",
  reads:
    "kernel log: kernel and driver messages; /sys/class/block and the mount table for disks with errors; /sys/module for modules that failed to load",
  ...ofLog,
  notes:
    "Faults clear after a repair, a reboot or a timeout. To clear all faults manually, run `echo 'ringrift: cleared all' > /dev/kmsg`. Faults caused by another fault are suppressed.",
  // A file server may be away for some seconds.
  isSaidOutright: ({ kind }) => kind !== "network_mount_down",
  faults: hostFaultKinds,
  readings: [
    reading("kernel_log_faults_total", "kernel log events that indicate a fault", "kind"),
    reading("kernel_log_lines_total", "kernel log lines read since the agent started"),
    reading("kernel_log_lost_lines_total", "kernel log lines overwritten before the agent read them"),
    reading("kernel_log_suppressed_errors_total", "errors counted but not reported because of rate limiting"),
    reading("kernel_log_untold_errors_total", "deprecated alias of kernel_log_suppressed_errors_total"),
  ],
  start: (host) => ({
    ...watching(host, {
      changesOf: ({ faults }) => faults.changes.host,
      countOf: ({ faults }) => faults.counted.host,
      judge: (view, logWanted, now) => ({
        judgement: withGpuIndexes(judgeKernelLog(view, { logWanted }, now), host.roster.numberOf),
        oomKills: view.faults.oomKills(),
      }),
    }),
    close: () => host.kernelLog.close(),
  }),
};

/** Both checks read the same source. */
const logSubject = "check:kernel-log";

/** A log that the operator configured, or one that fails for another reason than access, is never just a note. */
function accessesOf({ problem }: KernelLogEvidence, isConfigured: boolean): SourceAccess[] {
  if (problem !== null && (isConfigured || !(problem.absent || problem.denied))) return [];
  return [{ source: "kernel log", subject: logSubject, isReadable: problem === null }];
}

interface Watched {
  changesOf(view: KernelLogEvidence): number;
  countOf(view: KernelLogEvidence): number;
  judge(view: KernelLogEvidence, logWanted: boolean, now: number): Checked;
}

/** Judges the log at each run, and between runs as soon as it has something new. */
function watching(
  { kernelLog, latest, coverage, nowSeconds }: LogNeeds,
  { changesOf, countOf, judge }: Watched,
): Started {
  let reported = { changes: 0, count: 0, at: Number.NEGATIVE_INFINITY };
  const isWorthReporting = (view: KernelLogEvidence): boolean =>
    changesOf(view) !== reported.changes ||
    (countOf(view) !== reported.count && nowSeconds() - reported.at >= recountSeconds);
  const report = (view: KernelLogEvidence): Checked => {
    reported = { changes: changesOf(view), count: countOf(view), at: nowSeconds() };
    if (kernelLog.wasReadBefore) coverage?.inherit(logSubject);
    const isWanted = kernelLog.isWanted || coverage?.wasReadable(logSubject) === true;
    const checked = judge(view, isWanted, reported.at);
    return {
      ...checked,
      judgement: { ...checked.judgement, accesses: accessesOf(view, kernelLog.isWanted) },
    };
  };
  return {
    async ready() {
      if (!kernelLog.isBacklogDeferred) return;
      // The GPU check uses the log to explain missing GPUs, so read it in the meantime.
      kernelLog.poll().catch(() => {});
      await latest?.firstRun();
    },
    async check() {
      await kernelLog.releaseBacklog();
      return report(await kernelLog.poll());
    },
    async poll() {
      const isPartial = kernelLog.isBacklogDeferred;
      const view = await kernelLog.poll();
      if (!isWorthReporting(view)) return null;
      const checked = report(view);
      if (!isPartial) return checked;
      // Without the backlog, a report can add live errors, but cannot declare anything healthy.
      return checked.judgement.faults.length === 0 ? null : { ...checked, isUndecided: () => true };
    },
  };
}
