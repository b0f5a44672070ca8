// Polls a queue directory, and reports its own health on /health, /ready, /metrics and /status.
import { readdir } from "node:fs/promises";
import { setTimeout } from "node:timers/promises";
import { createEndpoints, createLoopWatchdog, listen } from "@ringrift/endpoints";
import { contentTypeOf, negotiate, singleValue, writeExposition } from "@ringrift/metrics";
import { HealthCheckMixin } from "@ringrift/protocol";

class Queue extends HealthCheckMixin() {
  /** Null while the directory is unreadable. */
  length: number | null = null;

  async poll(): Promise<void> {
    try {
      this.length = (await readdir("queue")).length;
      this.recordSuccess();
    } catch (error) {
      this.length = null;
      this.recordError(error);
    }
  }
}

const queue = new Queue();
const watchdog = createLoopWatchdog(() => performance.now(), 5000);
const app = createEndpoints({
  health: () => queue.healthCheck(),
  gates: () => {
    const { isHealthy, message } = queue.healthCheck();
    return [{ name: "queue", ok: isHealthy, reason: message }];
  },
  metrics: async (accept) => {
    const families = [
      singleValue("queue_healthy", "gauge", "1 if healthy.", Number(queue.healthCheck().isHealthy)),
    ];
    if (queue.length !== null)
      families.push(singleValue("queue_length", "gauge", "Queued files.", queue.length));
    const format = negotiate(accept);
    return { contentType: contentTypeOf(format), blocks: [Buffer.from(writeExposition(families, format))] };
  },
  status: () => ({ queueLength: queue.length, health: queue.healthCheck() }),
  beat: watchdog,
  onError: console.error,
});

const port = Number(process.env.RINGRIFT_HEALTH_SERVER_PORT ?? 8790);
const server = await listen({ app, host: "127.0.0.1", port });
console.log(`Listening on http://127.0.0.1:${server.port}`);

const shutdown = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => shutdown.abort());
while (!shutdown.signal.aborted) {
  await queue.poll();
  watchdog.renew();
  await setTimeout(100);
}
await server.close();
