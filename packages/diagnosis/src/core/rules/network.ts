import type { Rule } from "./rule.ts";

const network = { role: "cause", verdict: "network", namesNoRank: true } as const;

export const networkRules: readonly Rule[] = [
  {
    ...network,
    id: "ib_port_error",
    phrases: [
      "Got async event",
      "Got async error event",
      "async fatal event",
      "Got non-fatal async event",
      "IB Async event",
    ],
    when: /port error|(?:device|port) (?:fatal|catastrophic)|event ?: local catastrophic|PORT_ERR|DEVICE_FATAL/i,
    ignoresLevel: true,
    summary: "An InfiniBand or RoCE port went down",
    action: "Resubmit on other nodes. Ask an administrator to check the adapter, cable and switch port.",
  },
  {
    ...network,
    id: "ib_retry_exceeded",
    phrases: ["Got completion", "IBV_WC_RETRY_EXC_ERR", "transport retry count"],
    when: /(?:error|status)[ =]12\b|RETRY_EXC_ERR|retry count(?:er)? exceeded/i,
    isWeak: true,
    summary: "RDMA packets to a peer were not acknowledged (transport retries exceeded)",
    action:
      "Confirm that the peer was still running. Then test the path between the nodes with ib_write_bw, and check NCCL_IB_HCA and NCCL_IB_GID_INDEX.",
  },
  {
    ...network,
    id: "ib_connect_failed",
    phrases: ["ibv_modify_qp failed"],
    when: /timed out|unreachable|No route/i,
    isWeak: true,
    summary: "An RDMA connection to a peer could not be established",
    action: "Check the routes between the nodes' adapters, NCCL_IB_HCA and NCCL_IB_GID_INDEX.",
  },
  {
    ...network,
    id: "efa_unreachable",
    phrases: ["Unresponsive receiver", "Unreachable remote"],
    isWeak: true,
    summary: "An EFA peer does not respond",
    action:
      "Confirm that the peer was still running. Then check that the security group allows all traffic to and from itself.",
  },
  {
    ...network,
    id: "libfabric_unreachable",
    fallback: "ib_retry_exceeded",
    phrases: ["NET/OFI", "libfabric:"],
    when: /UNDELIVERABLE|unreachable|No route to host|link (?:is )?down|Network is down|retr(?:y|ies).{0,12}exceeded/i,
    isWeak: true,
    summary: "libfabric could not deliver packets to a peer",
    action:
      "Confirm that the peer was still running. Then ask an administrator to check the EFA or Slingshot adapters of both nodes.",
  },
  {
    ...network,
    id: "no_route",
    phrases: ["No route to host", "Network is unreachable", "Network is down"],
    // A failed download says nothing about the cluster's network.
    when: /NCCL|gloo|c10d|socket\w*(?:\.c|Connect)|TCPStore|DistNetworkError|UCX|btl_tcp/i,
    isWeak: true,
    summary: "There is no network route to a peer",
    action: "Check the firewall and routes between the nodes, NCCL_SOCKET_IFNAME and GLOO_SOCKET_IFNAME.",
  },
  {
    ...network,
    id: "no_interface",
    phrases: [
      "no socket interface found",
      "no usable listening interface",
      "No IP interface found",
      "Unable to find address for",
    ],
    summary: "NCCL or gloo found no usable network interface",
    action: "Set NCCL_SOCKET_IFNAME and GLOO_SOCKET_IFNAME to an interface that is up on every node.",
  },
];
