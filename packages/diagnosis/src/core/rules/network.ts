import type { Rule } from "./rule.ts";

const network = { role: "cause", verdict: "network", namesNoRank: true } as const;
const libfabric = ["NET/OFI", "libfabric:", "OFI poll failed"];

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
    resubmits: true,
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
    phrases: ["ibv_modify_qp failed", "ibv_create_ah(", "Failed to modify QP"],
    when: /timed out|unreachable|No route/i,
    isWeak: true,
    summary: "An RDMA connection to a peer could not be established",
    action: "Check the routes between the nodes' adapters, NCCL_IB_HCA and NCCL_IB_GID_INDEX.",
  },
  {
    ...network,
    id: "ib_failed",
    phrases: ["Got completion", "Call to ibv_", "NET/IB"],
    // A flushed request or a receiver that is not ready follows from another error.
    when: /Got completion.{0,120}(?:error|status)[ =](?:(?:[12489]|1[01])\b|IBV_WC_(?:LOC|REM)_)|Call to ibv_(?:modify_qp|create_[qc]p?|query_gid|alloc_pd|post_\w+) failed|incompatible devices|is incompatible with the local|failed devices out of/,
    unless: /Cannot allocate memory/,
    isWeak: true,
    summary: "An InfiniBand or RoCE operation failed",
    action:
      "Check that NCCL_IB_HCA selects active adapters of one link type on every node, and check NCCL_IB_GID_INDEX. Then test the path with ib_write_bw.",
  },
  {
    ...network,
    id: "net_plugin_missing",
    phrases: ["Error: network ", "any NET plugin"],
    when: /Error: network [\w -]{1,40} not found|Failed to initialize any NET/,
    isWeak: true,
    summary: "The NCCL network plugin or transport that the job selects is missing or found no device",
    action:
      "Check NCCL_NET and NCCL_NET_PLUGIN, and that the job can load the plugin (such as aws-ofi-nccl) and see the adapters. NCCL_DEBUG=INFO shows why it failed.",
  },
  {
    ...network,
    id: "efa_unreachable",
    phrases: ["Unresponsive receiver", "Unreachable remote", "Unresponsive remote"],
    isWeak: true,
    summary: "An EFA peer does not respond",
    action:
      "Confirm that the peer was still running. Then check that the security group allows all traffic to and from itself.",
  },
  {
    ...network,
    id: "libfabric_unreachable",
    phrases: libfabric,
    when: /UNDELIVERABLE|unreachable|No route to host|link (?:is )?down|Network is down|retr(?:y|ies).{0,12}exceeded/i,
    isWeak: true,
    summary: "libfabric could not deliver packets to a peer",
    action:
      "Confirm that the peer was still running. Then ask an administrator to check the EFA or Slingshot adapters of both nodes.",
  },
  {
    ...network,
    id: "libfabric_failed",
    phrases: libfabric,
    when: /completed with error|OFI poll failed|_handle_\w{0,20}error|Unable to retrieve completion/,
    // The peer closed its endpoint.
    unless: /cancell?ed|aborted|reset by|flush|queue pair|no longer present|ENTRY_NOT_FOUND/i,
    isWeak: true,
    summary: "A libfabric transfer over EFA or Slingshot failed",
    action:
      "Confirm that the peer was still running. Then check the FI_ variables, and the versions of libfabric and aws-ofi-nccl on both nodes.",
  },
  {
    ...network,
    id: "name_resolution",
    phrases: ["Name or service not known", "failure in name resolution"],
    when: /NCCL|gloo|c10d|TCPStore|DistNetworkError|rendezvous|coordinat/i,
    unless: /IPv6 network addresses/,
    isWeak: true,
    summary: "A node's host name could not be resolved",
    action: "Check MASTER_ADDR, and DNS or /etc/hosts on every node.",
  },
  {
    ...network,
    id: "no_route",
    phrases: [
      "No route to host",
      "Network is unreachable",
      "Network is down",
      "Destination is unreachable",
      "Open MPI failed to TCP connect",
      "MPI processes are unable to reach",
    ],
    // A failed download says nothing about the cluster's network.
    when: /NCCL|gloo|c10d|socket\w*(?:\.c|Connect)|TCPStore|DistNetworkError|UCX|ucp_|btl_tcp|MPI/i,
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
      "is neither AF_INET",
      "NET/Socket : no interface found",
      "Unable to find address for",
    ],
    summary: "NCCL or gloo found no usable network interface",
    action: "Set NCCL_SOCKET_IFNAME and GLOO_SOCKET_IFNAME to an interface that is up on every node.",
  },
];
