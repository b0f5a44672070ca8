import { statSync } from "node:fs";
import { join } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import {
  type Check,
  type HostTrees,
  parseCount,
  readIfPossible,
  reading,
  readKernelFile,
  type Started,
} from "@ringrift/probe-kit/internal";
import type { ServerClock } from "@ringrift/protocol";
import { type ClockFacts, judgeClock, type TimeService } from "./clock.ts";
import { createKernelClock } from "./kernel-clock.ts";
import { askTimeService } from "./time-service.ts";

/** After this time without a source, the kernel itself says that nothing keeps its clock. */
export const keptSeconds = 32_000;
/** A service learns something new every minute at the most. */
const askEverySeconds = 60;

type ClockRoots = Pick<HostTrees, "procRoot" | "sysRoot" | "runRoot" | "stateRoot">;

export interface ClockOptions extends ClockRoots {
  readonly nowSeconds: () => number;
  /** The clock that is judged, and one that is never set; in seconds. */
  readonly wallSeconds?: () => number;
  readonly steadySeconds?: () => number;
  /** Steps and distances above it are faults. */
  readonly clockOffsetSeconds: number;
  readonly serverClocks?: (() => readonly ServerClock[]) | undefined;
  /** Asks the kernel by way of timedatectl. */
  readonly kernelClock?: ReturnType<typeof createKernelClock>;
}

/** The service whose process lives under the number in its pid file. */
async function runningService(
  { procRoot, runRoot }: ClockRoots,
  signal: AbortSignal,
): Promise<TimeService | null> {
  for (const [file, name] of [
    ["chrony/chronyd.pid", "chronyd"],
    ["chronyd.pid", "chronyd"],
    ["ntpd.pid", "ntpd"],
  ] as const) {
    const path = join(runRoot, file);
    // To look first is cheaper than the error of a file that most hosts do not have.
    if (!isPresent(path)) continue;
    const pid = parseCount(((await readKernelFile(path, signal)) ?? "").trim());
    if (pid === null) continue;
    const command = (await readKernelFile(join(procRoot, String(pid), "comm"), signal))?.trim();
    if (command === name) return name;
  }
  return isPresent(join(runRoot, "systemd/timesync")) ? "systemd-timesyncd" : null;
}

/** timesyncd touches its marker each time that a source answers. */
function timesyncReached({ runRoot }: ClockRoots, wallSeconds: number): boolean {
  const age = ageOf(join(runRoot, "systemd/timesync/synchronized"), wallSeconds);
  return age !== null && age <= keptSeconds;
}

/** Chrony writes its drift file once an hour at most, so a missing one says nothing at first. */
function chronyReached({ stateRoot }: ClockRoots, wallSeconds: number, bootedAt: number): true | null {
  const age =
    ageOf(join(stateRoot, "chrony/drift"), wallSeconds) ??
    ageOf(join(stateRoot, "chrony/chrony.drift"), wallSeconds);
  return age !== null && wallSeconds - age >= bootedAt ? true : null;
}

/** Null also for a file dated more than a minute ahead: it says nothing about the present clock. */
function ageOf(path: string, wallSeconds: number): number | null {
  try {
    const age = wallSeconds - statSync(path).mtimeMs / 1000;
    return age < -60 ? null : age;
  } catch {
    return null;
  }
}

export const clockCheck: Check<ClockOptions> = {
  name: "clock",
  title: "Clock",
  reads:
    "local chronyd (UDP 323) or ntpd (UDP 123), /run/systemd/timesync, the clock source in /sys, timedatectl as a fallback, and server clocks over the mesh: synchronization status and offset",
  intervalSeconds: 30,
  timeoutSeconds: 5,
  cost: "under 0.1 ms; 1 datagram per minute to chronyd or ntpd; timedatectl at most every 15 minutes",
  faults: ["clock_wrong", "clock_not_synchronized"],
  readings: [
    reading("clock_synchronized", "1 if the clock is synchronized to a time source"),
    reading("clock_offset_seconds", "clock offset from the time source (positive if ahead)"),
    reading("clock_error_bound_seconds", "maximum clock error reported by the time service"),
    reading("clock_step_seconds", "size of the clock step since the previous run"),
    reading("clock_server_offset_seconds", "clock offset from a server (positive if ahead)", "server"),
    reading(
      "clock_server_offset_uncertainty_seconds",
      "uncertainty of the clock offset from a server",
      "server",
    ),
  ],
  start,
};

function start(options: ClockOptions): Started {
  const { nowSeconds, clockOffsetSeconds, serverClocks = () => [] } = options;
  const { wallSeconds = () => Date.now() / 1000, steadySeconds = () => performance.now() / 1000 } = options;
  const kernelClock = options.kernelClock ?? createKernelClock(nowSeconds);
  let last: { readonly wall: number; readonly steady: number } | null = null;
  let asked: { readonly at: number; readonly answer: ClockFacts["answer"] } | null = null;

  async function ask(service: "chronyd" | "ntpd", signal: AbortSignal): Promise<ClockFacts["answer"]> {
    if (asked !== null && nowSeconds() - asked.at < askEverySeconds) return asked.answer;
    const answer = await askTimeService(service, signal);
    asked = { at: nowSeconds(), answer: answer === null ? null : { ...answer, at: nowSeconds() } };
    return asked.answer;
  }

  async function synchronizationOf(
    service: TimeService | null,
    hasSystemd: boolean,
    signal: AbortSignal,
  ): Promise<Pick<ClockFacts, "synchronized" | "answer">> {
    if (service === "systemd-timesyncd")
      return { synchronized: timesyncReached(options, wallSeconds()), answer: null };
    if (service === null) {
      const kernel = hasSystemd ? await kernelClock(signal) : null;
      return { synchronized: kernel?.synchronized ?? null, answer: null };
    }
    const answer = await ask(service, signal);
    if (answer !== null || service !== "chronyd")
      return { synchronized: answer?.synchronized ?? null, answer };
    const stat = (await readKernelFile(join(options.procRoot, "stat"), signal)) ?? "";
    const bootedAt = parseCount(/^btime (\d+)$/m.exec(stat)?.[1]) ?? Number.POSITIVE_INFINITY;
    return { synchronized: chronyReached(options, wallSeconds(), bootedAt), answer };
  }

  return {
    async check(signal) {
      const now = { wall: wallSeconds(), steady: steadySeconds() };
      const stepSeconds = last === null ? null : now.wall - last.wall - (now.steady - last.steady);
      last = now;
      const service = await runningService(options, signal);
      const hasSystemd = isPresent(join(options.runRoot, "systemd/system"));
      const source = "devices/system/clocksource/clocksource0/current_clocksource";
      const facts = {
        service,
        ...(await synchronizationOf(service, hasSystemd, signal)),
        hasSystemd,
        clockSource: (await readIfPossible(join(options.sysRoot, source), signal))?.trim() ?? null,
        stepSeconds,
        servers: serverClocks(),
      };
      return { judgement: judgeClock(facts, clockOffsetSeconds, nowSeconds()) };
    },
  };
}
