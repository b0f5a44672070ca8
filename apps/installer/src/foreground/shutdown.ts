/** Calls `end` when somebody wants this program to end: by a signal, or because nobody reads any more what it says, as after `| head`. */
export function onEnd(end: () => void): void {
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, end);
  // In place of those that exit at once, which would leave the programs behind.
  process.stdout.removeAllListeners("error").on("error", end);
}
