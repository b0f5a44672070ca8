import { loadMaintenanceConfig, runLocalValidation, withAgentFaults } from "@ringrift/maintenance/internal";
import { validationText } from "@ringrift/presentation/internal";
import { createCustomChecks, type Probe } from "@ringrift/probes";
import { exitCodes } from "@ringrift/program/internal";
import { type CommandLine, notice } from "../command-line.ts";
import { validationScreen } from "../screens/validation-screen.ts";
import { fetchAgentFaults } from "./agent-faults.ts";
import { validationExitCodes } from "./exit-code.ts";

/** Runs `ringrift validate --local`, prints the result and sets the exit code. */
export async function validateLocally(line: CommandLine, assumeDrained: boolean): Promise<void> {
  const config = line.config();
  // An invalid file is a configuration error here, not a test result.
  loadMaintenanceConfig(config);
  const interrupt = new AbortController();
  // A second Ctrl-C must not cut the cleanup short.
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"])
    process.on(name, () => {
      interrupt.abort(`The command received ${name}.`);
      notice("Stopping the tests");
    });
  const startedAt = Date.now() / 1000;
  notice(`Checking that ${config.nodeId} is idle and healthy`);
  const customChecks = (): readonly Probe[] => createCustomChecks(config, () => Date.now() / 1000).probes;
  const tested = await runLocalValidation(
    { ...config, assumeDrained, customChecks },
    (progress) => notice(validationText({ progress, result: null })),
    interrupt.signal,
  );
  const result = tested.outcome === "passed" ? withAgentFaults(tested, await fetchAgentFaults(line)) : tested;
  const isInterrupted = interrupt.signal.aborted && result.outcome === "could_not_test";
  const exitCode = isInterrupted ? exitCodes.interrupted : validationExitCodes[result.outcome];
  line.print({
    json: {
      schema: "ringrift.local-validation/1",
      node: config.nodeId,
      startedAt,
      finishedAt: Date.now() / 1000,
      result,
      exitCode,
    },
    screen: validationScreen(result),
  });
  process.exitCode = exitCode;
}
