// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";

/** Faults of the agents and servers themselves: their files, addresses and credentials. */
export const programFaults = faultsOfPart({
  agent_cannot_save: {
    severity: "warning",
    meaning: "The agent cannot write to its data folder. Its checks and daemons keep running.",
    howToTell:
      "`ringrift doctor` on the node, run as the agent's user with the agent's settings, tries to write to the data folder.",
    action: "Free space in its data folder, or make the folder writable.",
    lookAgainSeconds: 15,
  },
  agent_file_damaged: {
    severity: "warning",
    meaning:
      "The agent could not read a file that it saved before. It set the file aside and started without it.",
    howToTell: "`ringrift node NODE` names the file.",
    action: "Check the disk of the agent's data folder. The fault ends after a day.",
    looks: 1,
  },
  agent_slow: {
    severity: "warning",
    meaning:
      "The agent has been late for 2 minutes, because other programs use all CPU time or a disk keeps its threads waiting. Its checks time out, which says nothing of the parts that they look at.",
    howToTell:
      "`uptime` on the node: the load is far above the number of cores that `nproc` prints. `ps -eo state,pid,cmd | grep ^D` lists processes that wait for a disk.",
    action:
      "Find who uses the CPU: ps -eo pcpu,user,pid,cmd --sort=-pcpu | head. Leave a core to the system: training is slow for the same reason.",
    looks: 1,
  },
  report_cut: {
    severity: "info",
    meaning:
      "A check or a list of this node is larger than one message to the servers may be. The node's state arrives; the readings of that check, or the end of that list, do not.",
    howToTell: "`ringrift node NODE` names what is too large. The node's own `/metrics` has all readings.",
    action:
      "Upgrade servers older than 0.1.0, which take shorter reports. Else let Prometheus read the node itself, or let a check of yours print fewer values.",
  },
  server_cannot_save: {
    severity: "warning",
    meaning:
      "The server cannot write to its data folder. It answers, but does not vote while its vote cannot be saved. It votes again by itself.",
    howToTell: "`ringrift node SERVER` shows the error. `df -h` on its host shows whether the disk is full.",
    action:
      "Let the server's user write to the data folder, or free space there, or name another folder in RINGRIFT_DATA_DIR.",
  },
  server_file_damaged: {
    severity: "warning",
    meaning:
      "The server could not read a file that it saved before. It set the file aside and took over what the other servers know.",
    howToTell: "`ringrift node SERVER` names the file.",
    action:
      "After a return to an older version this is expected. Else check the disk of the server's data folder. The fault ends after a day.",
  },
  address_missing: {
    severity: "warning",
    meaning:
      "The program cannot listen on its address, as when a network is not up yet. It works without its own page and tries again.",
    howToTell:
      "`ip -br address` on the node does not list the address, or `ss -ltnp` shows another program on the port.",
    action: "Check the network of the node, or choose another address with --host.",
  },
  credentials_expiring: {
    severity: "warning",
    meaning: "The key or the certificate of this program expires soon. It is critical once it has expired.",
    howToTell:
      "`ringrift node NODE` names the file's last day. `openssl x509 -enddate -noout -in FILE` reads it from a certificate.",
    action:
      "Put the renewed files in place of the old ones. The program reads them within a minute, or at once on SIGHUP.",
  },
  drill: {
    severity: "critical",
    meaning: "Somebody tests with `ringrift drill` whether alerts reach people. Nothing is wrong.",
    howToTell: "The text of the alert begins with DRILL.",
    action: "Nothing: this is a drill. It ends by itself.",
  },
});
