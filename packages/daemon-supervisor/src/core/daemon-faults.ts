// core: pure
import { createFault, type DaemonHealth, type Fault } from "@ringrift/protocol";
import { advise, shellWord, shortages } from "@ringrift/protocol/internal";

/**
 * What is wrong with the daemons now, for a manager's `daemons()`. A crash that is followed by a restart is no fault, and
 * neither is a stop that an operator asked for. A daemon that runs but does not become ready needs no fault of its own: the
 * supervisor restarts it when its time is over, which ends in a crash loop.
 */
export function daemonFaults(daemons: readonly DaemonHealth[]): readonly Fault[] {
  return [...shortageFaults(daemons), ...daemons.flatMap((daemon) => faultOf(daemon) ?? [])];
}

const mostNamed = 10;

/** One for all daemons, since it is the host that lacks something: of those that it cannot start, else of those that it could not check. */
function shortageFaults(daemons: readonly DaemonHealth[]): readonly Fault[] {
  const short = daemons.filter(({ shortage }) => shortage !== undefined);
  const down = short.filter(({ state, pid }) => state !== "running" && pid === null);
  const concerned = down.length > 0 ? down : short;
  // Without a file descriptor no name is looked up either.
  const first = concerned.find(({ shortage }) => shortage !== "ENOTFOUND") ?? concerned[0];
  if (first?.shortage === undefined) return [];
  const { reason, action } = shortages[first.shortage];
  const remedy = [advise.task(action)];
  const names = concerned.slice(0, mostNamed).map(({ name }) => name);
  const more = concerned.length - names.length;
  const which = concerned.length === 1 ? `Daemon ${first.name}` : `${concerned.length} daemons`;
  const evidence = `Affected in the last minute: ${names.join(", ")}${more > 0 ? ` and ${more} more` : ""}.`;
  if (down.length === 0)
    return [
      createFault("check_gave_no_result", "check:daemons", `${which} could not be checked: ${reason}`, {
        remedy,
        evidence,
      }),
    ];
  const severity = down.some(({ critical }) => critical) ? "critical" : "warning";
  return [
    createFault("daemon_not_started", "daemons", `${which} failed to start: ${reason}`, {
      severity,
      remedy,
      evidence,
    }),
  ];
}

function faultOf(daemon: DaemonHealth): Fault | null {
  const { name, state, critical, reason, lastExit, crashLoop, impairment } = daemon;
  const subject = `daemon:${name}`;
  const severity = critical ? "critical" : "warning";
  const readLogs = [advise.task("Check the daemon's logs:", `ringrift logs ${shellWord(name)} --node NODE`)];
  switch (state) {
    case "degraded":
      return createFault("daemon_crash_loop", subject, `Daemon ${name} ${crashText(crashLoop)}`, {
        severity,
        remedy: readLogs,
        evidence: `Last exit: ${lastExit ?? "unknown"}`,
      });
    case "start_refused":
      return createFault(
        "daemon_not_started",
        subject,
        `Daemon ${name} failed to start: ${lastExit ?? reason}`,
        {
          severity,
          remedy: [
            advise.task("Fix the cause."),
            advise.note(`To retry immediately, run: ringrift daemon start ${shellWord(name)} --node NODE`),
          ],
          evidence: reason,
        },
      );
    case "failed":
      return createFault("daemon_failed", subject, `Daemon ${name} failed: ${lastExit ?? reason}`, {
        severity,
        remedy: readLogs,
        evidence: reason,
      });
    case "stuck":
      return createFault("daemon_stuck", subject, `Daemon ${name} ${reason}`, { severity, evidence: reason });
    default:
      return impairment === undefined
        ? null
        : createFault("daemon_impaired", subject, `Daemon ${name} is impaired: ${impairment}`, {
            remedy: readLogs,
            evidence: reason,
          });
  }
}

/** `crashed 5 times in 2 minutes`. */
function crashText(loop: DaemonHealth["crashLoop"]): string {
  if (loop === undefined || loop.crashes < 2) return "is in a crash loop";
  return `crashed ${loop.crashes} times in ${spanText(loop.windowSeconds)}`;
}

function spanText(seconds: number): string {
  if (seconds === 3600) return "an hour";
  return seconds >= 120 && seconds % 60 === 0 ? `${seconds / 60} minutes` : `${seconds} s`;
}
