import { execFile, execFileSync, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished } from "vitest";
import { freePort } from "../cluster/ports.ts";

/** Sensor numbers. */
export const sensors = { psu1: 1, psu2: 2, redundancy: 3, fan1: 4, fan2: 5, emptyConnector: 6 } as const;
/** Sensor type and event offset, from the IPMI specification. */
const events = {
  thermalTrip: [0x07, 1],
  correctableEcc: [0x0c, 0],
  uncorrectableEcc: [0x0c, 1],
  fatalBusError: [0x13, 10],
  processorError: [0x07, 0],
  kernelPanic: [0x20, 1],
  watchdogReset: [0x23, 1],
  powerLoss: [0x09, 4],
  supplyInputLoss: [0x08, 3],
} as const;
export type BmcEvent = keyof typeof events;

/** OpenIPMI's `ipmi_sim` on loopback, with 2 power supplies and 2 fans. It stops with the test. */
export interface SimulatedBmc {
  /** Gives a simulated host an IPMI device, and an `ipmitool` that runs the real one against this BMC. */
  attach(hostRoot: string): void;
  setState(sensor: number, offset: number, isAsserted: boolean): Promise<void>;
  setSpeed(sensor: number, rpm: number): Promise<void>;
  log(event: BmcEvent): Promise<void>;
  clearLog(): Promise<void>;
  setHung(isHung: boolean): void;
}

export async function startSimulatedBmc(): Promise<SimulatedBmc> {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-bmc-"));
  const port = await freePort();
  writeFileSync(join(directory, "lan.conf"), lanConfig(port));
  writeFileSync(join(directory, "commands"), `${setupCommands().join("\n")}\n`);
  const simulator = spawn("ipmi_sim", ["-c", "lan.conf", "-f", "commands", "-s", ".", "-p"], {
    cwd: directory,
    stdio: ["pipe", "ignore", "inherit"],
  });
  onTestFinished(() => {
    simulator.kill("SIGKILL");
    rmSync(directory, { recursive: true, force: true });
  });
  const program = execFileSync("sh", ["-c", "command -v ipmitool"], { encoding: "utf8" }).trim();
  const lan = `-I lan -H 127.0.0.1 -p ${port} -U test -P test -N 30`.split(" ");
  const ipmitool = async (...args: string[]): Promise<string> =>
    (await promisify(execFile)(program, [...lan, ...args])).stdout;
  /** The simulator has one thread, so a response shows that it has also read its console. */
  async function send(command: string): Promise<void> {
    await new Promise((resolve) => simulator.stdin.write(`${command}\n`, resolve));
    await ipmitool("sdr", "elist");
  }
  await expect.poll(() => ipmitool("-N", "1", "sdr", "elist")).toContain("PSU1");
  return {
    attach(hostRoot) {
      const wrapper = `#!/bin/sh\n[ "$1 $2" = "-I open" ] || exit 64\nshift 2\nexec ${program} ${lan.join(" ")} "$@"\n`;
      const files = { "dev/ipmi0": "", "sys/class/ipmi/ipmi0/dev": "", "usr/bin/ipmitool": wrapper };
      for (const [path, text] of Object.entries(files)) {
        mkdirSync(dirname(join(hostRoot, path)), { recursive: true });
        writeFileSync(join(hostRoot, path), text, { mode: 0o755 });
      }
    },
    setState: (sensor, offset, isAsserted) =>
      send(`sensor_set_bit 0x20 0 ${sensor} ${offset} ${Number(isAsserted)} 0`),
    setSpeed: (sensor, rpm) => send(`sensor_set_value 0x20 0 ${sensor} ${rpm / 100} 0`),
    log(event) {
      const [type, offset] = events[event];
      return send(`sel_add 0x20 2 0 0 0 0 0x20 0 4 ${type} 9 0x6f ${offset} 0xff 0xff`);
    },
    clearLog: async () => void (await ipmitool("sel", "clear")),
    setHung: (isHung) => void simulator.kill(isHung ? "SIGSTOP" : "SIGCONT"),
  };
}

function lanConfig(port: number): string {
  return `name "test"
set_working_mc 0x20
startlan 1
  addr 127.0.0.1 ${port}
  priv_limit admin
  allowed_auths_user md5
  allowed_auths_admin md5
  guid 00112233445566778899aabbccddeeff
endlan
user 2 true "test" "test" admin 60 md5
`;
}

function setupCommands(): readonly string[] {
  return [
    "mc_setbmc 0x20",
    "mc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02",
    "sel_enable 0x20 1000 0x0a",
    ...discreteSensor(sensors.psu1, "PSU1", [10, 1], 0x6f),
    ...discreteSensor(sensors.psu2, "PSU2", [10, 2], 0x6f),
    ...discreteSensor(sensors.redundancy, "PS Redundancy", [7, 1], 0x0b),
    ...fanSensor(sensors.fan1, "FAN1", "scanning"),
    ...fanSensor(sensors.fan2, "FAN2", "scanning"),
    ...fanSensor(sensors.emptyConnector, "FAN3", "no-scanning"),
    "mc_enable 0x20",
  ];
}

/** Starts with offset 0 asserted: "Presence detected" or "Fully Redundant". */
function discreteSensor(number: number, name: string, entity: readonly number[], type: number): string[] {
  const body = [...entity, 0x67, 0x40, 0x08, type, 15, 0, 15, 0, 15, 0, 0xc0, 0, 0, 1, ...Array(7).fill(0)];
  return [...addSensor(number, name, 2, body, "scanning"), `sensor_set_bit 0x20 0 ${number} 0 1 0`];
}

/** Reads in steps of 100 RPM, and is critical at 500 RPM. */
function fanSensor(number: number, name: string, scanning: string): string[] {
  const body = [29, number, 0x67, 0x44, 0x04, 1, 0, 0, 0, 0, 2, 0, 0, 18, 0, 0, 100, ...Array(22).fill(0)];
  return [
    ...addSensor(number, name, 1, body, scanning),
    `sensor_set_threshold 0x20 0 ${number} readable 000010 0 0 0 0 5 0`,
    `sensor_set_value 0x20 0 ${number} 60 0`,
  ];
}

/** @param body The bytes of a sensor data record (SDR) between the sensor number and the name. */
function addSensor(
  number: number,
  name: string,
  recordType: number,
  body: number[],
  scanning: string,
): string[] {
  const bytes = [0x20, 0, number, ...body, 0xc0 + name.length, ...Buffer.from(name)];
  const masks = Array(4).fill("0".repeat(15)).join(" ");
  return [
    `sensor_add 0x20 0 ${number} ${body[4]} ${body[5]}`,
    `sensor_set_event_support 0x20 0 ${number} enable ${scanning} per-state ${masks}`,
    `main_sdr_add 0x20 0 0 0x51 ${recordType} ${bytes.length} ${bytes.join(" ")}`,
  ];
}
