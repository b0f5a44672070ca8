// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";

/** Faults that the servers find: nodes that do not answer, and the servers among themselves. */
export const clusterFaults = faultsOfPart({
  node_down: {
    severity: "critical",
    meaning: "The node does not answer, and most servers confirmed it.",
    howToTell:
      "`ringrift members` shows since when the node does not answer, and which servers cannot reach it. `ping NODE` shows whether its network works.",
    action: "Check its power and network, then its agent.",
    explains: "node",
  },
  agent_stopped: {
    severity: "warning",
    meaning:
      "The agent of the node has ended, and its host still answers. Its last report counts for 5 minutes. After that, the state of the node is unknown. Its jobs run on.",
    howToTell:
      "`systemctl status ringrift-agent` on the node shows how the agent ended. In Kubernetes, `kubectl get pods -A -l app.kubernetes.io/name=ringrift --field-selector spec.nodeName=NODE` finds its pod.",
    action: "Start it again on the node: `systemctl restart ringrift-agent`",
  },
  agent_refused: {
    severity: "warning",
    meaning:
      "The agent of the node runs, and the servers refuse its connection: its key, certificate, cluster or version does not fit. The state of the node is unknown. Its jobs run on, and training is not paused. A refusal counts only from the address that the node had.",
    howToTell:
      "`ringrift doctor` on the node says why. `ringrift members` lists the last refused connections.",
    action: "Run `ringrift doctor` on the node.",
  },
  name_taken: {
    severity: "warning",
    meaning:
      "The agents of two hosts have the same name, as after an image was cloned. The servers refuse the second one, so nobody watches its host.",
    howToTell: "`ringrift members` lists the address of the refused one, with the reason `duplicate_node`.",
    action: "Give the refused host its own name with RINGRIFT_NODE_ID, then restart its agent.",
  },
  nodes_down_together: {
    severity: "critical",
    meaning:
      "Three or more nodes stopped answering within a minute. The alert names the labels that they share and stands for the alerts of all of them. It is a warning when only servers are down.",
    howToTell: "`ringrift nodes --bad` lists the nodes. `ping` one of them from another rack.",
    action: "Check what these nodes share: power, switch, rack or provider.",
    // Their switch may lose its links for some seconds.
    alertAfterSeconds: 25,
    explains: "nodes",
  },
  node_not_back: {
    severity: "warning",
    meaning:
      "The agent was stopped cleanly more than 15 minutes ago and has not come back. A reboot may have failed.",
    howToTell: "`ringrift members` shows the node as `left`. `ssh NODE uptime` shows whether it has booted.",
    action: "Start the agent again, or retire the node if it is gone for good.",
    explains: "node",
  },
  nodes_never_reported: {
    severity: "warning",
    meaning: "Fewer nodes than expected have ever reported.",
    howToTell: "`ringrift nodes` lists all nodes that have reported. Compare it with your list.",
    action: "Start the agents that are missing, or correct RINGRIFT_EXPECTED_NODES.",
    alertAfterSeconds: 300,
  },
  provider_down: {
    severity: "critical",
    meaning: "A program that uses our packages has marked the provider of the node as down.",
    howToTell: "`ringrift node NODE` shows the provider and the reason.",
    action: "Ask the provider when it is back.",
    explains: "node",
  },
  node_differs: {
    severity: "warning",
    meaning:
      "The node has other hardware than three or more equal nodes of its model: GPUs, memory, processors, RDMA cards, NVMe drives or Ethernet. A part may have been broken or missing from the start. A job runs at the speed of its slowest node.",
    howToTell: "`ringrift node NODE` shows each difference, with what the like nodes have.",
    action: "Have the node repaired or completed. If it is meant to differ, run `ringrift accept NODE`.",
    drainAdvice: "keep_drained",
    // A host that boots finds its parts one after the other.
    alertAfterSeconds: 300,
  },
  node_outdated: {
    severity: "warning",
    meaning:
      "For a day the node has had an older GPU driver, kernel or firmware than 95 % of the other nodes of its model. An upgrade may have missed it. On the first day it is only noted, and a newer version is never a fault.",
    howToTell: "`ringrift node NODE` shows each older version, with what the like nodes have.",
    action: "Upgrade the node when it suits you. If it is meant to stay so, run `ringrift accept NODE`.",
    drainAdvice: "keep_drained",
  },
  server_down: {
    severity: "warning",
    meaning: "A health-server does not answer. The others go on while more than half of them are left.",
    howToTell: "`ringrift servers` lists the servers and shows which ones are reached.",
    action:
      "Check its host and network, then start it again. If it is gone for good, start a new server and run `ringrift servers replace OLD NEW`.",
    alertAfterSeconds: 120,
    explains: "node",
  },
  server_differs: {
    severity: "warning",
    meaning:
      "A health-server runs with other settings than most servers, such as another election method, timing, cluster id or key, or under another id or address than their list has. The others go on while more than half of the servers agree, and it sends no notifications then. A server that is not in the list of servers shows this fault too, but only on its own screens.",
    howToTell: "`ringrift servers` names the server and says how it differs.",
    action:
      "Give it the settings of the other servers, then start it again. If it is not in the list and should be, run `ringrift servers add URL`.",
    // As long as a server that is down: a change of settings goes from server to server.
    alertAfterSeconds: 120,
  },
  no_leader: {
    severity: "critical",
    meaning: "The servers have no leader, so nothing new is decided.",
    howToTell:
      "`ringrift leader` shows no leader, which servers are reached, and which cannot write to their data folder.",
    action:
      "Run `ringrift leader` and start the servers that are down: more than half of them must run and reach one another. If half of them or more are gone for good, run `ringrift servers reset` on one that is left.",
    alertAfterSeconds: 30,
  },
  no_server_reached: {
    severity: "warning",
    meaning: "This agent reaches no server, so its reports do not arrive. Training goes on.",
    howToTell:
      "`ringrift status --server http://127.0.0.1:8791` on the node asks the agent itself. Its first line says whether it reaches a server.",
    action: "Run `ringrift doctor` on this host.",
  },
  leader_silent: {
    severity: "info",
    meaning:
      "This server has had no decision of the leader for 5 seconds and answers from the reports that it gets itself.",
    howToTell: "`ringrift leader` shows the leader and when it last answered.",
    action: "If this stays: check the network between the servers.",
  },
  node_sends_no_reports: {
    severity: "warning",
    meaning: "The agent answers, but sends no report of its node.",
    howToTell: "`ringrift node NODE` shows when the node reported last.",
    action: "Read the agent's log on the node, then restart the agent.",
    explains: "node",
  },
  full_report_missing: {
    severity: "warning",
    meaning:
      "The agent answers and sends what changes, but the full report of its host has not arrived for a minute. So some of its GPUs, jobs or checks are unknown.",
    howToTell:
      "`ringrift node NODE` shows what is known of the node, and the version of its agent. Agents before 0.1.0 cannot send the report of a host with 8 GPUs and their links.",
    action:
      "Upgrade its agent. If it is the newest: read the agent's log on the node, then restart the agent.",
  },
  many_nodes_silent: {
    severity: "warning",
    meaning:
      "Many agents stopped answering at the same time, which is more likely one broken network than many broken nodes.",
    howToTell: "`ringrift members` shows which agents are suspect, and which servers cannot reach them.",
    action: "Check what they share: a switch, a rack, or this server's network.",
    explains: "nodes",
  },
  decisions_unreadable: {
    severity: "warning",
    meaning: "This server cannot read what the operators decided, such as retired nodes.",
    howToTell: "`ringrift members` shows the version of each server.",
    action: "Run the same version on every server.",
  },
  messages_not_taken: {
    severity: "warning",
    meaning: "Messages about alerts do not arrive at a receiver, so people do not get them.",
    howToTell: "`ringrift notify` shows what each receiver answers.",
    action: "Correct the receiver with `ringrift notify add`, then run `ringrift notify test`.",
    alertAfterSeconds: 300,
  },
});
