import { join } from "node:path";
import type { HostParts } from "@ringrift/probe-kit";
import { readIfPossible } from "@ringrift/probe-kit/internal";
import { createFault, type Fault } from "@ringrift/protocol";
import { advise, type Remedy } from "@ringrift/protocol/internal";

/** How many CPUs a list such as `0-3,8` names; null when the text is none. */
function countCpus(text: string): number | null {
  if (!/^\d+(?:-\d+)?(?:,\d+(?:-\d+)?)*$/.test(text)) return null;
  return text.split(",").reduce((sum, range) => {
    const [first = 0, last = first] = range.split("-").map(Number);
    return sum + last - first + 1;
  }, 0);
}

/** Compares the logical CPUs that are online with those that the host had. */
export async function checkProcessors(
  sysRoot: string,
  parts: HostParts,
  signal: AbortSignal,
): Promise<Fault[]> {
  const read = async (file: string): Promise<string> =>
    (await readIfPossible(join(sysRoot, "devices/system/cpu", file), signal))?.trim() ?? "";
  const online = countCpus(await read("online"));
  parts.update("cpu", [{ id: "cpu", place: "", name: "CPUs", model: "", size: online }]);
  // One core counts, too: the kernel takes one offline whose cache makes errors.
  const before = parts.known("cpu")[0]?.size ?? 0;
  if (online === null || online >= before) return [];
  const fault = (why: string, remedy: Remedy): Fault[] => [
    createFault("cpus_missing", "node", `CPU count dropped from ${before} to ${online}${why}`, { remedy }),
  ];
  // `notsupported` is what the kernel says where the firmware has switched it off.
  const smt = await read("smt/control");
  if (online * 2 === before && ["off", "forceoff", "notsupported"].includes(smt))
    return fault(": SMT (hyper-threading) is off", [
      advise.task("Check the BIOS settings, the nosmt boot option and /sys/devices/system/cpu/smt/control."),
      advise.accept("SMT is disabled intentionally"),
    ]);
  const offline = (countCpus(await read("present")) ?? 0) - online;
  if (offline > 0)
    return fault(`: ${offline} ${offline === 1 ? "is" : "are"} offline`, [
      advise.task(
        "List the offline CPUs with `lscpu` and check dmesg for the cause. Bring them online with `chcpu -e LIST`.",
        "lscpu",
      ),
      advise.accept(),
    ]);
  return [createFault("cpus_missing", "node", `CPU count dropped from ${before} to ${online}`)];
}
