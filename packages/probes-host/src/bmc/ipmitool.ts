import { statSync } from "node:fs";
import { join } from "node:path";
import { assertAccess, isPresent } from "@ringrift/files/internal";
import { createProgramRunner, type Host, type ProgramRun } from "@ringrift/probe-kit/internal";

export const maxRecords = 256;
/** The device can also power off the host and clear the log, so no other arguments are ever passed. */
const queriesWith = (cacheFile: string) => ({
  sensors: ["sdr", "elist"],
  saveDefinitions: ["sdr", "dump", cacheFile],
  cachedSensors: ["-S", cacheFile, "sdr", "elist"],
  logInfo: ["sel", "info"],
  log: ["sel", "list", "last", String(maxRecords)],
});
const devices: readonly string[] = ["dev/ipmi0", "dev/ipmi/0", "dev/ipmidev/0"];
/** The driver's entry, and the firmware's in SMBIOS and ACPI. */
const bmcEntries: readonly string[] = [
  "class/ipmi/ipmi0",
  "firmware/dmi/entries/38-0",
  "bus/acpi/devices/IPI0001:00",
];

export interface IpmitoolHost extends Pick<Host, "hostRoot" | "sysRoot" | "nowSeconds"> {
  /** Where the sensor definitions are cached, which take much longer to download than the readings. */
  readonly bmcCacheFile?: string | undefined;
}
export type Ipmitool = (
  query: keyof ReturnType<typeof queriesWith>,
  signal: AbortSignal,
) => Promise<ProgramRun>;

/** The path of the local IPMI device, or what prevents its use. */
export function findDevice({
  hostRoot,
  sysRoot,
}: IpmitoolHost): { readonly path: string } | { readonly missing: "bmc" | "device" | "permission" } {
  if (!bmcEntries.some((entry) => isPresent(join(sysRoot, entry)))) return { missing: "bmc" };
  const path = devices.map((device) => join(hostRoot, device)).find((each) => isPresent(each));
  if (path === undefined) return { missing: "device" };
  try {
    assertAccess(path, "read");
    return { path };
  } catch {
    return { missing: "permission" };
  }
}

export function createIpmitool(host: IpmitoolHost, device: string, timeoutMs: number): Ipmitool {
  // ipmitool always opens this machine's device, so a simulated host must bring its own program.
  const isSimulated = !statSync(device).isCharacterDevice();
  const run = createProgramRunner({
    program: isSimulated ? join(host.hostRoot, "usr/bin/ipmitool") : "ipmitool",
    environment: { LC_ALL: "C", TZ: "UTC" },
    maxOutputBytes: 256 * 1024,
    nowSeconds: host.nowSeconds,
    timeoutMs,
  });
  const queries = queriesWith(host.bmcCacheFile ?? "");
  return (query, signal) => run(["-I", "open", ...queries[query]], signal);
}
