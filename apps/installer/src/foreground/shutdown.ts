/** Calls `stop` on a termination signal, or when stdout is closed, as after `| head`. */
export function onShutdown(stop: () => void): void {
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, stop);
  // The existing listeners exit immediately, which would orphan the services.
  process.stdout.removeAllListeners("error").on("error", stop);
}
