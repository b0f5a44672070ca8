// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";
import { advise } from "./remedy-step.ts";

/** Faults of the agents and servers themselves: their files, addresses and credentials. */
export const programFaults = faultsOfPart({
  agent_cannot_save: {
    title: "Agent data directory not writable",
    severity: "warning",
    meaning:
      "The agent cannot write to its data directory, or cannot read a state file in it. Checks and daemons keep running.",
    howToTell:
      "To test write access, run `ringrift doctor` on the node as the agent's user and with the agent's settings.",
    remedy: [advise.task("Free up disk space for the data directory, or make it writable.")],
    jobEffect: "none",
    lookAgainSeconds: 15,
  },
  agent_file_damaged: {
    title: "Agent state file corrupted",
    severity: "warning",
    meaning: "The agent found a corrupt state file. It renamed the file and started without it.",
    howToTell: "`ringrift node NODE` identifies the file.",
    remedy: [
      advise.task("Check the disk that holds the agent's data directory. The fault clears after 24 hours."),
    ],
    jobEffect: "none",
    looks: 1,
  },
  agent_slow: {
    title: "Agent behind schedule",
    severity: "warning",
    meaning:
      "The agent has been running behind schedule for 2 minutes because of CPU contention or blocked disk I/O. Checks may time out even though the monitored components are healthy.",
    howToTell:
      "`uptime` on the node shows a load average far above the core count from `nproc`. `ps -eo state,pid,cmd | grep ^D` lists processes blocked on I/O.",
    remedy: [
      advise.task(
        "Find the top CPU consumers: ps -eo pcpu,user,pid,cmd --sort=-pcpu | head. Reserve a core for the system; CPU contention also slows down training.",
      ),
    ],
    jobEffect: "none",
    looks: 1,
  },
  report_cut: {
    title: "Report truncated",
    severity: "info",
    meaning:
      "A check result or list exceeds the maximum report size. The servers still receive the node state, but the check's metrics or the end of the list are dropped.",
    howToTell:
      "`ringrift node NODE` shows which section is too large. The agent's `/metrics` endpoint still exposes all metrics.",
    remedy: [
      advise.task(
        "Scrape the agent directly with Prometheus, or reduce the number of metrics from custom checks.",
      ),
    ],
    jobEffect: "none",
  },
  server_cannot_save: {
    title: "Server data directory not writable",
    severity: "warning",
    meaning:
      "The server cannot write to its data directory, or cannot read a state file in it. It continues to serve requests, but does not take part in elections while it cannot persist its vote. It recovers automatically once writes succeed.",
    howToTell: "`ringrift node SERVER` shows the error. `df -h` on its host shows whether the disk is full.",
    remedy: [
      advise.task(
        "Make the data directory writable by the server's user, free up disk space, or set RINGRIFT_DATA_DIR to another directory.",
      ),
    ],
    jobEffect: "none",
  },
  server_file_damaged: {
    title: "Server state file corrupted",
    severity: "warning",
    meaning:
      "The server replaced a corrupt or missing file, or dropped events that it could not store. It recovers what the other servers have.",
    howToTell: "`ringrift node SERVER` identifies the file.",
    remedy: [
      advise.task(
        "This is expected after a downgrade. Otherwise, check the disk that holds the server's data directory.",
      ),
      advise.note(
        "The fault clears once lost history has been restored, and otherwise 24 hours after the damage.",
      ),
    ],
    jobEffect: "none",
  },
  address_missing: {
    title: "Listen address unavailable",
    severity: "warning",
    meaning:
      "The process cannot bind its listen address, for example because the network is not up yet. It runs without its HTTP endpoints and keeps retrying.",
    howToTell:
      "`ip -br address` on the node does not list the address, or `ss -ltnp` shows another process using the port.",
    remedy: [advise.task("Check the node's network, or set a different address with --host.")],
    jobEffect: "none",
  },
  credentials_expiring: {
    title: "Credentials expiring",
    severity: "warning",
    meaning:
      "The key or certificate of an agent or server expires soon. The severity is critical after it expires.",
    howToTell:
      "`ringrift node NODE` shows the expiration date. For a certificate, you can also run `openssl x509 -enddate -noout -in FILE`.",
    remedy: [
      advise.task(
        "Replace the files with renewed ones. They are reloaded within 1 minute, or immediately on SIGHUP.",
      ),
    ],
    jobEffect: "none",
  },
  reload_rejected: {
    title: "Reload rejected",
    severity: "warning",
    meaning:
      "A server or agent rejected a changed file, such as its rules, checks, daemons, tokens, keys or certificates. It keeps its previous settings, but usually cannot start again with this file.",
    howToTell:
      "`ringrift config check` on the host lists every mistake. The alert names only the first one, without the values from the file.",
    remedy: [
      advise.task("Fix or restore the file, and validate it on the host with `ringrift config check`."),
      advise.task("Then reload the service (SIGHUP). Do not restart it before the alert has resolved."),
    ],
    jobEffect: "none",
    alertAfterSeconds: 30,
  },
  drill: {
    title: "Drill",
    severity: "critical",
    meaning: "An operator is testing alert delivery with `ringrift drill`. There is no real fault.",
    howToTell: "The alert summary starts with DRILL.",
    remedy: [advise.note("No action required. This is a drill and resolves automatically.")],
    jobEffect: "none",
  },
});
