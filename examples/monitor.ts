// Supervises a worker process, kills it, and prints the health score as it fails and recovers.
import { getDaemonManager, readDefinitions } from "@ringrift/daemon-supervisor";
import { getHealthOrchestrator } from "@ringrift/orchestrator";
import { getSystemHealthLevel, getSystemHealthScore, setSystemHealthSource } from "@ringrift/scorer";

const manager = getDaemonManager();
const orchestrator = getHealthOrchestrator();

// Health flows from the supervisor to the orchestrator to the scorer.
const report = (): void => orchestrator.reportNode("gpu-01", { worker: manager.getDaemonHealth("worker") });
manager.subscribe(report);
setInterval(report, 15_000).unref(); // Reports expire after 60 s.
setSystemHealthSource(() => orchestrator.getSystemInputs());

const unsubscribe = orchestrator.subscribe(({ name }) => console.log(`  ${name}`));
printScore("No data");

const { definitions, problems } = readDefinitions({
  daemons: [
    { name: "worker", critical: true, command: [process.execPath, "-e", "setTimeout(() => {}, 60_000)"] },
  ],
});
if (problems.length > 0) throw new Error(`Invalid daemons: ${JSON.stringify(problems)}`);
await manager.reload(definitions);

try {
  await Promise.all([nextEvent("HEALTH_CHECK_PASSED"), manager.start()]);
  printScore("Worker running");

  for (const { pid } of manager.daemons()) if (pid !== null) process.kill(pid, "SIGKILL");
  await nextEvent("HEALTH_CHECK_FAILED");
  printScore("Worker killed");

  await nextEvent("NODE_RECOVERED");
  printScore("Worker restarted");
} finally {
  unsubscribe();
  await manager.stop();
}

function printScore(label: string): void {
  console.log(`${label}: ${getSystemHealthScore()} ${getSystemHealthLevel()}`);
}

async function nextEvent(name: string): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const stop = orchestrator.subscribe((event) => event.name === name && resolve());
  await promise.finally(stop);
}
