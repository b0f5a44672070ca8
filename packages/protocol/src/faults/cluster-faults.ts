// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";
import { advise } from "./remedy-step.ts";

const forgetIfRemoved = advise.note("If it was permanently removed: ringrift forget NODE");

/** Faults that the servers find: nodes that do not answer, and the servers among themselves. */
export const clusterFaults = faultsOfPart({
  node_down: {
    title: "Node down",
    severity: "critical",
    meaning: "The node is unreachable, as confirmed by a majority of servers.",
    howToTell:
      "`ringrift members` shows how long the node has been unreachable, and from which servers. Test its network with `ping NODE`.",
    remedy: [advise.task("Check the node's power and network, then its agent."), forgetIfRemoved],
    jobEffect: "none",
    blocks: "collective",
    explains: "node",
  },
  agent_stopped: {
    title: "Agent stopped",
    severity: "warning",
    meaning:
      "The agent has exited, but its host is still reachable. The last report remains valid for 5 minutes, after which the node state is unknown. Running jobs are not affected.",
    howToTell:
      "Run `systemctl status ringrift-agent` on the node to see why the agent exited. In Kubernetes, find its pod with `kubectl get pods -A -l app.kubernetes.io/name=ringrift --field-selector spec.nodeName=NODE`.",
    remedy: [advise.task("Restart the agent on the node:", "systemctl restart ringrift-agent")],
    jobEffect: "none",
  },
  agent_refused: {
    title: "Agent rejected",
    severity: "warning",
    meaning:
      "The agent is running, but the servers reject its connection because of a key, certificate, cluster ID or version mismatch. The node state is unknown. Running jobs are not affected, and training is not paused. The fault is raised when a connected node's key or CA is removed, and by rejected connections from the node's last known address. If the node should stay out, use `ringrift revoke`.",
    howToTell:
      "Run `ringrift doctor` on the node to find the cause. `ringrift members` lists recently rejected connections.",
    remedy: [advise.task("Run `ringrift doctor` on the node.", "ringrift doctor")],
    jobEffect: "none",
  },
  name_taken: {
    title: "Duplicate node ID",
    severity: "warning",
    meaning:
      "Agents on two hosts use the same node ID, typically because a machine image was cloned. The servers reject the second agent, so its host is not monitored.",
    howToTell: "`ringrift members` lists the rejected agent's address with the reason `duplicate_node`.",
    remedy: [advise.task("Set a unique RINGRIFT_NODE_ID on the rejected host, then restart its agent.")],
    jobEffect: "none",
  },
  nodes_down_together: {
    title: "Multiple nodes down",
    severity: "critical",
    meaning:
      "Three or more nodes became unreachable within 1 minute (5 minutes for 50% of a rack or other failure domain), or several undrained nodes shut down cleanly and did not return. This alert replaces their individual alerts, and lists the common labels of unreachable nodes. The severity is warning if only servers are down.",
    howToTell: "List the nodes with `ringrift nodes --bad`, then `ping` one of them from another rack.",
    remedy: [advise.task("Check shared infrastructure: power, switch, rack or provider.")],
    jobEffect: "none",
    // Their switch may lose its links for some seconds.
    alertAfterSeconds: 25,
    explains: "nodes",
  },
  shared_fault: {
    title: "Shared incident",
    severity: "critical",
    meaning:
      "At least 3 nodes, and at least 50% of a rack, switch, NVLink domain or zone, reported the same network, NVLink, heat or power fault within 5 minutes. This alert replaces their individual alerts, and takes its severity and alert delay from them. The nodes are not drained or rebooted automatically for this fault. A node that keeps the fault after the others recover gets its own alert.",
    howToTell: "`ringrift alerts --all` lists the alert of each affected node.",
    remedy: [advise.task("Check the switch, cooling or power that the nodes share.")],
    jobEffect: "none",
  },
  node_shut_down: {
    title: "Node shut down",
    severity: "info",
    meaning:
      "The agent shut down cleanly, as it does for an upgrade, a reboot or a power-off. The node counts in the totals until it is retired or forgotten.",
    howToTell: "`ringrift members` shows the node as `left`.",
    remedy: [advise.note("If the node will not return, retire or forget it.")],
    jobEffect: "none",
  },
  node_not_back: {
    title: "Node did not reconnect",
    severity: "warning",
    meaning:
      "The agent of an undrained node shut down cleanly more than 15 minutes ago, or along with several others, and has not reconnected. A reboot may have failed.",
    howToTell: "`ringrift members` shows the node as `left`. `ssh NODE uptime` shows whether it has booted.",
    remedy: [advise.task("Restart the agent."), forgetIfRemoved],
    jobEffect: "none",
    explains: "node",
  },
  nodes_never_reported: {
    title: "Expected nodes missing",
    severity: "warning",
    meaning: "Fewer nodes than expected have registered with the servers.",
    howToTell: "Compare the output of `ringrift nodes` with your inventory.",
    remedy: [advise.task("Start the missing agents, or correct RINGRIFT_EXPECTED_NODES.")],
    jobEffect: "none",
    alertAfterSeconds: 300,
  },
  provider_down: {
    title: "Provider down",
    severity: "critical",
    meaning: "An application using the RingRift libraries has marked the node's provider as down.",
    howToTell: "`ringrift node NODE` shows the provider and the reason.",
    remedy: [advise.task("Contact the provider for an estimated recovery time.")],
    jobEffect: "none",
    explains: "node",
  },
  node_differs: {
    title: "Node hardware mismatch",
    severity: "warning",
    meaning:
      "The node's hardware (GPUs, memory, CPUs, RDMA adapters, NVMe drives or Ethernet) differs from that of 3 or more identical peers of the same model. A component may have been faulty or missing since installation. A distributed job runs at the speed of its slowest node.",
    howToTell: "`ringrift node NODE` shows each difference alongside the peer value.",
    remedy: [
      advise.task("Repair the node or install the missing components."),
      advise.accept("the difference is intentional"),
    ],
    jobEffect: "none",
    // A host that boots finds its parts one after the other.
    alertAfterSeconds: 300,
  },
  node_outdated: {
    title: "Outdated driver, kernel or firmware",
    severity: "warning",
    meaning:
      "The node's GPU driver, kernel or firmware has been older than that of 95% of its peers for 24 hours. It may have missed an upgrade. The fault is informational for the first 24 hours. A newer version is never a fault.",
    howToTell: "`ringrift node NODE` shows each outdated version alongside the peer version.",
    remedy: [advise.task("Upgrade the node when convenient."), advise.accept("the version is intentional")],
    jobEffect: "none",
  },
  server_down: {
    title: "Server down",
    severity: "warning",
    meaning:
      "A server is unreachable. Monitoring continues as long as a majority of servers is available, or any one server with etcd.",
    howToTell: "`ringrift servers` shows which servers are reachable.",
    remedy: [
      advise.task("Check the server's host and network, then restart it."),
      advise.note(
        "If it is permanently lost, start a new server and run `ringrift servers replace OLD NEW`.",
      ),
    ],
    jobEffect: "none",
    alertAfterSeconds: 120,
    explains: "node",
  },
  server_differs: {
    title: "Server configuration mismatch",
    severity: "warning",
    meaning:
      "A server's configuration (such as its elector, timing, cluster ID or cluster key) differs from the majority's, or its ID or address does not match the server list. As long as a majority of servers agree, they continue to operate and the mismatched server sends no notifications. A server that is not in the server list also reports this fault, but only in its own dashboard and status output.",
    howToTell: "`ringrift servers` identifies the server and the mismatch.",
    remedy: [
      advise.task("Configure the server to match the others, then restart it."),
      advise.note("If it is missing from the server list, run `ringrift servers add URL`."),
    ],
    jobEffect: "none",
    // As long as a server that is down: a change of settings goes from server to server.
    alertAfterSeconds: 120,
  },
  no_leader: {
    title: "No leader",
    severity: "critical",
    meaning:
      "The servers have no leader because the built-in election has lost its quorum, etcd is unreachable or denying access, or a migration between the two is incomplete. Agents, training jobs and status queries still work. Alerting, automatic draining and changes such as silences are suspended.",
    howToTell:
      "`ringrift leader` shows the election backend, which servers are reachable and which cannot write to their data directory. With etcd, it also shows the URLs, how long etcd has been unusable and the last error.",
    remedy: [
      advise.task("Run `ringrift leader`, which shows the cause and the fix.", "ringrift leader"),
      advise.note(
        "With etcd, restore etcd or the servers' access to it. With the built-in election, a majority of servers must be running and able to reach each other; if half or more are permanently lost, see `ringrift manual high-availability`.",
      ),
    ],
    jobEffect: "none",
    alertAfterSeconds: 30,
  },
  etcd_unavailable: {
    title: "Server cannot use etcd",
    severity: "warning",
    meaning:
      "A running server cannot use etcd, but the other servers have a leader. Alerting continues. The server still serves status queries, but cannot lead or accept changes, so the cluster tolerates one failure fewer.",
    howToTell: "`ringrift servers` shows which servers cannot use etcd.",
    remedy: [
      advise.task(
        "Run `ringrift leader --server URL` with that server's URL to see the error. Check its network path to etcd, its credentials and its certificates.",
      ),
    ],
    jobEffect: "none",
    alertAfterSeconds: 120,
  },
  no_server_reached: {
    title: "Servers unreachable",
    severity: "warning",
    meaning:
      "This agent cannot reach any server, so its reports are not being delivered. Training is not affected.",
    howToTell:
      "Query the agent directly by running `ringrift status --server http://127.0.0.1:8791` on the node. The first line shows whether it is connected to a server.",
    remedy: [advise.task("Run `ringrift doctor` on this host.", "ringrift doctor")],
    jobEffect: "none",
  },
  leader_silent: {
    title: "Leader not responding",
    severity: "info",
    meaning:
      "This server has received no update from the leader for 5 s and is serving status from the agent reports that it receives directly.",
    howToTell: "`ringrift leader` shows the leader and when it last responded.",
    remedy: [advise.note("If this persists, check the network between the servers.")],
    jobEffect: "none",
  },
  node_sends_no_reports: {
    title: "Node not reporting",
    severity: "warning",
    meaning: "The agent is connected but is not sending health reports.",
    howToTell: "`ringrift node NODE` shows the time of the last report.",
    remedy: [advise.task("Check the agent log on the node, then restart the agent.")],
    jobEffect: "none",
    explains: "node",
  },
  full_report_missing: {
    title: "Full report missing",
    severity: "warning",
    meaning:
      "The agent is connected and sending incremental updates, but no full host report has arrived for 1 minute. The state of some GPUs, jobs or checks is unknown.",
    howToTell: "`ringrift node NODE` shows the available data and the agent version.",
    remedy: [advise.task("Check the agent log on the node, then restart the agent.")],
    jobEffect: "none",
  },
  many_nodes_silent: {
    title: "Many nodes not responding",
    severity: "warning",
    meaning:
      "Many agents stopped responding at the same time. A network failure is more likely than many simultaneous node failures.",
    howToTell: "`ringrift members` shows which agents are suspect, and which servers cannot reach them.",
    remedy: [advise.task("Check shared infrastructure: a switch, a rack, or this server's network.")],
    jobEffect: "none",
    explains: "nodes",
  },
  decisions_unreadable: {
    title: "Replicated state unreadable",
    severity: "warning",
    meaning:
      "This server cannot read the replicated state, which stores operator changes such as retired nodes.",
    howToTell: "`ringrift members` shows the version of each server.",
    remedy: [advise.task("Run the same version on every server.")],
    jobEffect: "none",
  },
  kubernetes_updates_failing: {
    title: "Kubernetes updates failing",
    severity: "warning",
    meaning:
      "The leader cannot publish node conditions or Events, so the conditions in Kubernetes may be stale.",
    howToTell: "The alert's evidence and the leader's log show the API server's response.",
    remedy: [
      advise.task(
        "Check the API server's health and the servers' RBAC permissions. See `ringrift manual kubernetes-repair`.",
        "ringrift manual kubernetes-repair",
      ),
    ],
    jobEffect: "none",
    alertAfterSeconds: 300,
  },
  messages_not_taken: {
    title: "Notification delivery failing",
    severity: "warning",
    meaning: "Alert notifications cannot be delivered to a receiver.",
    howToTell: "`ringrift notify` shows the delivery status of each receiver.",
    remedy: [
      advise.task(
        "Fix the receiver or its proxy, then run `ringrift notify test`. To change a stored receiver, use `ringrift notify add --replace`.",
      ),
    ],
    jobEffect: "none",
    alertAfterSeconds: 300,
  },
});
