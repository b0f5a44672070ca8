import { randomUUID } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";
import { createProbes, type ProbeOptions, type ProbeOutcome, runProbe } from "@ringrift/probes";
import { expect, it, onTestFinished } from "vitest";
import { type Member, startCluster } from "../harness/cluster/cluster.ts";
import { runCli } from "../harness/fleet/departures.ts";
import {
  type BmcEvent,
  type SimulatedBmc,
  sensors,
  startSimulatedBmc,
} from "../harness/hosts/simulated-bmc.ts";

type StateFile = NonNullable<ProbeOptions["bmcStateFile"]>;

/** Boots a simulated host, and returns a function that runs the check until it has read the sensors. */
function bootOn(bmc: SimulatedBmc): (timeoutSeconds?: number) => () => Promise<ProbeOutcome> {
  const hostRoot = mkdtempSync(join(tmpdir(), "ringrift-bmc-host-"));
  onTestFinished(() => rmSync(hostRoot, { recursive: true }));
  bmc.attach(hostRoot);
  mkdirSync(join(hostRoot, "proc/sys/kernel/random"), { recursive: true });
  writeFileSync(join(hostRoot, "proc/uptime"), "60.00 0.00\n");
  let saved: ReturnType<StateFile["load"]> = null;
  const bmcStateFile: StateFile = {
    load: () => saved,
    save: (state) => {
      saved = state;
    },
  };
  return (timeoutSeconds = 5) => {
    writeFileSync(join(hostRoot, "proc/sys/kernel/random/boot_id"), randomUUID());
    const probes = createProbes({ hostRoot, bmcStateFile, timeoutSeconds });
    const probe = probes.find(({ name }) => name === "bmc") ?? expect.unreachable();
    return async function run(): Promise<ProbeOutcome> {
      const outcome = await runProbe(probe);
      return outcome.isDeferred ? run() : outcome;
    };
  };
}

async function failSupply(bmc: SimulatedBmc, hasFailed: boolean): Promise<void> {
  await bmc.setState(sensors.psu2, 3, hasFailed);
  await bmc.setState(sensors.redundancy, 0, !hasFailed);
  await bmc.setState(sensors.redundancy, 1, hasFailed);
}

it("reports a failed supply, a stopped fan and their recovery", async () => {
  const bmc = await startSimulatedBmc();
  const run = bootOn(bmc)();
  const healthy = {
    faults: [],
    report: { state: "healthy", reason: "5 fan and power supply sensors healthy" },
  };
  expect(await run()).toMatchObject(healthy);
  await failSupply(bmc, true);
  const supply = {
    kind: "power_supply_failed",
    evidence: "PSU2 (Power Supply AC lost); PS Redundancy (Redundancy Lost)",
  };
  expect((await run()).faults).toMatchObject([supply]);
  await bmc.setSpeed(sensors.fan2, 400);
  expect((await run()).faults).toMatchObject([supply, { summary: "Fan fault: FAN2 (400 RPM)" }]);
  await bmc.setSpeed(sensors.fan2, 0);
  await bmc.clearLog();
  expect((await run()).faults).toMatchObject([supply, { summary: "Fan fault: FAN2 (0 RPM)" }]);
  await failSupply(bmc, false);
  await bmc.setSpeed(sensors.fan2, 6000);
  expect(await run()).toMatchObject(healthy);
  await bmc.setState(sensors.psu1, 0, false);
  expect((await run()).faults).toMatchObject([{ summary: "Power supply fault: PSU1 (not present)" }]);
});

it("finds each cause of a reboot once, also in a cleared log, and never in history", async () => {
  const bmc = await startSimulatedBmc();
  const boot = bootOn(bmc);
  const causeAfterBoot = async (): Promise<unknown> => (await boot()()).report.details.rebootCause;
  await bmc.log("thermalTrip");
  expect(await causeAfterBoot()).toBeUndefined();
  await bmc.log("correctableEcc");
  expect(await causeAfterBoot()).toBeUndefined();
  const causes: readonly (readonly [BmcEvent, string])[] = [
    ["uncorrectableEcc", "memory_error"],
    ["fatalBusError", "bus_error"],
    ["processorError", "processor_error"],
    ["kernelPanic", "kernel_panic"],
    ["watchdogReset", "watchdog"],
    ["powerLoss", "power_loss"],
    ["supplyInputLoss", "power_supply"],
    ["thermalTrip", "thermal_trip"],
  ];
  for (const [index, [event, type]] of causes.entries()) {
    if (index % 3 === 2) await bmc.clearLog();
    await bmc.log(event);
    expect(await causeAfterBoot()).toMatchObject({ type });
  }
  expect(await causeAfterBoot()).toBeUndefined();
  await bmc.clearLog();
  expect(await causeAfterBoot()).toBeUndefined();
});

it("a hung BMC makes the state unknown without a warning, until it responds again", async () => {
  const bmc = await startSimulatedBmc();
  const run = bootOn(bmc)(0.25);
  bmc.setHung(true);
  expect(await run()).toMatchObject({ report: { state: "unknown" }, faults: [{ severity: "info" }] });
  bmc.setHung(false);
  expect((await run()).report.state).toBe("healthy");
});

/** The check accepts a cause only shortly after a boot. */
class RebootedHost extends TrainingHost {
  override tick(): void {}
}

it("an agent keeps one alert through a crash, and a slow BMC delays only the cause", async () => {
  const bmc = await startSimulatedBmc();
  await failSupply(bmc, true);
  let host: TrainingHost | undefined;
  const cluster = await startCluster({
    servers: 1,
    agents: 1,
    hostOf: (name, directory) => {
      host = new RebootedHost(directory, { name, gpus: 0, processes: 0 });
      bmc.attach(directory);
      writeFileSync(join(directory, "proc/uptime"), "400.00 0.00\n");
      return host;
    },
  });
  onTestFinished(() => cluster.stop());
  const [server, agent] = [cluster.servers[0], cluster.agents[0]] as [Member, Member];
  const events = async (name: string, kind?: string): Promise<readonly unknown[]> =>
    (await server.events())
      .filter((event) => event.name === name && event.data.kind === kind)
      .map(({ data }) => data);
  await expect
    .poll(() => events("ALERT_FIRING", "power_supply_failed"), { timeout: 120_000 })
    .toMatchObject([{ severity: "warning" }]);

  await agent.program.kill("SIGKILL");
  await bmc.log("thermalTrip");
  bmc.setHung(true);
  host?.reboot();
  agent.start();
  await expect.poll(() => events("UNEXPECTED_REBOOT")).toHaveLength(1);
  const node = async (): Promise<unknown> =>
    JSON.parse((await runCli(server, "node", agent.id, "--json")).output).node;
  await expect.poll(node).toMatchObject({ pendingChecks: [] });
  expect(await events("REBOOT_CAUSE")).toEqual([]);

  bmc.setHung(false);
  await expect.poll(() => events("REBOOT_CAUSE")).toMatchObject([{ cause: "thermal_trip" }]);
  expect(await events("UNEXPECTED_REBOOT")).toHaveLength(1);
  expect(await events("ALERT_RESOLVED", "power_supply_failed")).toEqual([]);
  expect(await events("ALERT_FIRING", "power_supply_failed")).toHaveLength(1);
}, 300_000);
