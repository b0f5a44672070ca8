// core: pure

import type { Judgement, Measure } from "@ringrift/probe-kit/internal";
import { createFault, type Fault, type ServerClock } from "@ringrift/protocol";
import { advise, durationText } from "@ringrift/protocol/internal";

export type TimeService = "chronyd" | "ntpd" | "systemd-timesyncd";

/** What the service that keeps the clock says of it. */
export interface TimeServiceAnswer {
  /** Whether it follows a source. */
  readonly synchronized: boolean;
  /** By how much the clock is ahead of true time, as far as it knows; null where it does not say. */
  readonly offsetSeconds: number | null;
  /** By how much the clock may be wrong at most, by the way to its source; null where it does not say. */
  readonly errorBoundSeconds: number | null;
}

/** What is known of the clock. Node cannot ask the kernel (adjtimex), so those that set it are asked. */
export interface ClockFacts {
  /** The service that keeps the clock; null when none is seen. */
  readonly service: TimeService | null;
  /** Whether the clock follows a source, by its service, else by the kernel's own flag; null when it is not known. */
  readonly synchronized: boolean | null;
  /** What the service said and when, seconds since 1970; null when it does not answer. */
  readonly answer: (TimeServiceAnswer & { readonly at: number }) | null;
  /** Whether systemd runs this host, so that a missing service is a fault and no container's way of life. */
  readonly hasSystemd: boolean;
  readonly clockSource: string | null;
  /** Seconds by which the clock was set since the last run, forward or back; null in the first run. */
  readonly stepSeconds: number | null;
  /** This clock beside the servers'. */
  readonly servers: readonly ServerClock[];
}

/** @param limitSeconds Steps and distances above it are faults. */
export function judgeClock(facts: ClockFacts, limitSeconds: number, nowSeconds: number): Judgement {
  const { service, synchronized, hasSystemd, servers } = facts;
  const rest = { details: { ...facts }, measures: measuresOf(facts, nowSeconds) };
  const faults = [
    ...stepFaults(facts, limitSeconds),
    ...serviceFaults(facts, limitSeconds),
    ...serverFaults(servers, limitSeconds),
  ];
  const beside = servers.length === 0 ? "" : `, ${nearestText(servers)}`;
  const isUnknown = faults.length === 0 && service === null && synchronized === null && servers.length === 0;
  if (isUnknown && !hasSystemd)
    return {
      faults,
      absence: "not_applicable",
      reason: "No time service is running. Containers use the host's clock.",
      ...rest,
    };
  if (isUnknown)
    return {
      faults,
      absence: "unknown",
      reason: "no known time service is running, and timedatectl reports no synchronization status",
      remedy: [
        advise.task("Run timedatectl."),
        advise.note("If the clock is not synchronized, install chrony."),
      ],
      ...rest,
    };
  const source = facts.clockSource === null ? "" : `, clock source ${facts.clockSource}`;
  return { faults, reason: `${keeperText(facts)}${source}${beside}`, ...rest };
}

function keeperText({ service, synchronized }: ClockFacts): string {
  if (service !== null) return synchronized === true ? `synchronized by ${service}` : `${service} is running`;
  return synchronized === true
    ? "the kernel clock is synchronized"
    : "no time service is running; no clock offset detected";
}

/** Several wrong clocks of one node are one fault. */
function clockWrong(summary: string): Fault {
  return createFault("clock_wrong", "node", summary);
}

function stepFaults({ stepSeconds }: ClockFacts, limit: number): Fault[] {
  if (stepSeconds === null || Math.abs(stepSeconds) <= limit) return [];
  return [clockWrong(`The clock was stepped by ${stepSeconds.toFixed(1)} s since the last check`)];
}

function serviceFaults({ service, synchronized, answer, hasSystemd }: ClockFacts, limit: number): Fault[] {
  if (service === null && hasSystemd && synchronized === false)
    return [
      createFault(
        "clock_not_synchronized",
        "node",
        "The clock is not synchronized: no time service is running",
        {
          remedy: [
            advise.task(
              "Install chrony. Logs, certificates and training frameworks depend on synchronized clocks.",
            ),
          ],
          evidence: "Checked for chronyd, ntpd and systemd-timesyncd",
        },
      ),
    ];
  if (service === null) return [];
  if (synchronized === false)
    return [
      createFault(
        "clock_not_synchronized",
        "node",
        `${service} is running but not synchronized to a time source`,
        {
          remedy: [
            advise.task(
              "Check the NTP servers and UDP port 123 (chronyc sources, ntpq -p, timedatectl timesync-status).",
            ),
          ],
        },
      ),
    ];
  const offset = answer?.offsetSeconds ?? null;
  if (offset === null || Math.abs(offset) <= limit) return [];
  return [clockWrong(`The clock is ${aheadText(offset)} the ${service} time source`)];
}

/** One server that differs may be the one that is wrong; this clock is at fault when most of them say so. */
function serverFaults(servers: readonly ServerClock[], limit: number): Fault[] {
  const far = servers.filter(
    ({ offsetSeconds, uncertaintySeconds }) => Math.abs(offsetSeconds) - uncertaintySeconds > limit,
  );
  if (far.length * 2 <= servers.length) return [];
  const others = far.length - 1;
  const more = others === 0 ? "" : ` and ${others} other ${others === 1 ? "server" : "servers"}`;
  return [clockWrong(`The clock is ${nearestText(far)}${more}`)];
}

function nearestText(servers: readonly ServerClock[]): string {
  const sure = [...servers].sort((a, b) => a.uncertaintySeconds - b.uncertaintySeconds);
  return sure.slice(0, 1).map(besideText).join("");
}

function besideText({ server, offsetSeconds, uncertaintySeconds }: ServerClock): string {
  return `${aheadText(offsetSeconds)} ${server} (± ${secondsText(uncertaintySeconds)})`;
}

function aheadText(seconds: number): string {
  return `${secondsText(Math.abs(seconds))} ${seconds < 0 ? "behind" : "ahead of"}`;
}

function secondsText(seconds: number): string {
  if (seconds >= 120) return durationText(seconds);
  return seconds < 0.1 ? `${(seconds * 1000).toFixed(1)} ms` : `${seconds.toFixed(2)} s`;
}

function measuresOf(
  { service, synchronized, answer, stepSeconds, servers }: ClockFacts,
  now: number,
): Measure[] {
  const absence = service === null ? ("not_applicable" as const) : ("unknown" as const);
  const observed = answer === null ? {} : { observedAt: answer.at };
  return [
    {
      name: "clock_synchronized",
      value: synchronized === null ? null : synchronized ? 1 : 0,
      absence,
      ...observed,
    },
    { name: "clock_offset_seconds", value: answer?.offsetSeconds ?? null, absence, ...observed },
    { name: "clock_error_bound_seconds", value: answer?.errorBoundSeconds ?? null, absence, ...observed },
    { name: "clock_step_seconds", value: stepSeconds },
    ...servers.flatMap(({ server, offsetSeconds, uncertaintySeconds, ageSeconds }) => {
      const common = { labels: { server }, observedAt: now - ageSeconds };
      return [
        { name: "clock_server_offset_seconds", value: offsetSeconds, ...common },
        { name: "clock_server_offset_uncertainty_seconds", value: uncertaintySeconds, ...common },
      ];
    }),
  ];
}
