/** CLOCK_MONOTONIC, which all processes, the kernel log and systemd's timers share. */
export function readMonotonicSeconds(): number {
  return Number(process.hrtime.bigint()) / 1e9;
}
