// core: pure

/**
 * The counters in `hw_counters`, with the rate per second above which growth counts; null is only exported.
 * Most limits are the defaults of NVSentinel (mlx5) and of the EKS node monitoring agent (EFA).
 */
export const transportLimits: ReadonlyMap<string, number | null> = new Map([
  // mlx5. Reordering is normal with adaptive routing, and "receiver not ready" is caused by the application.
  ["local_ack_timeout_err", 1],
  ["roce_slow_restart", 10],
  ["req_transport_retries_exceeded", 0],
  ["packet_seq_err", null],
  ["out_of_sequence", null],
  ["rnr_nak_retry_err", null],
  // EFA. Its protocol retransmits under ordinary congestion; 1,000 packets/s are about 0.1% of 100 Gb/s.
  ["rx_drops", 1],
  ["rdma_read_wr_err", 1],
  ["rdma_write_wr_err", 1],
  ["retrans_timeout_events", 1],
  ["unresponsive_remote_events", 1],
  ["impaired_remote_conn_events", 1],
  ["retrans_pkts", 1000],
  ["retrans_bytes", null],
]);

/** The counters that a port has; null where one could not be read. */
export type TransportCounts = Readonly<Record<string, number | null>>;
