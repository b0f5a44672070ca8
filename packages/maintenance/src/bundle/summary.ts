// core: pure

import {
  bandwidthText,
  eventTitle,
  occurrenceText,
  outcomeLabels,
  validationText,
} from "@ringrift/presentation/internal";
import { partsMemorySchema } from "@ringrift/probe-kit/internal";
import { parseSmi, type SmiReport } from "@ringrift/probes-gpu/internal";
import type { EventOccurrence } from "@ringrift/protocol";
import {
  eventListSchema,
  listedEventSchema,
  maintenanceSchema,
  parseJson,
  readOccurrence,
  singleLine,
  type Validation,
} from "@ringrift/protocol/internal";
import { type BundleEntry, bundleFiles, entryStatusText, type Manifest, textOfEntry } from "./manifest.ts";

type TimedEvent = EventOccurrence & { readonly at: number };

/** The page that a support engineer reads first. Any entry may be absent or damaged. */
export function summaryText(manifest: Manifest, entries: readonly BundleEntry[]): string {
  const text = (file: string): string => textOfEntry(entries, file);
  const section = (
    title: string,
    file: string,
    lines: readonly string[],
    limit: number,
  ): readonly string[] => {
    const isRead = entries.some((entry) => entry.file === file && entry.status === "collected");
    const empty = isRead ? `None found in ${file}.` : `Unknown: ${file} is missing or incomplete.`;
    const cut = lines.length > limit ? [`Last ${limit} of ${lines.length} lines. See ${file}.`] : [];
    return ["", `== ${title}`, ...cut, ...(lines.length === 0 ? [empty] : lines.slice(-limit))];
  };
  const smi = smiReportOf(entries);
  const events = text(bundleFiles.events).split("\n").map(parseJson).flatMap(eventOf);
  // Only the servers record alerts, drains and repairs.
  const fromServer = eventListSchema
    .safeParse(parseJson(text(bundleFiles.serverEvents)))
    .data?.events.flatMap(eventOf);
  const kernel = text(bundleFiles.kernel)
    .split("\n")
    .filter((line) => /NVRM|Xid|nvswitch|AER:|Hardware Error/.test(line));
  const history = (all: readonly TimedEvent[]): readonly string[] =>
    all
      .filter(({ name }) => !name.startsWith("JOB_"))
      .map((event) => `${timeText(event.at)}  ${eventTitle(event.name)}  ${occurrenceText(event, timeText)}`);
  const lines = [
    "RingRift Health support bundle",
    "",
    `Node:           ${manifest.node}`,
    `Created:        ${manifest.createdAt}`,
    ...(manifest.alert === null ? [] : [`Alert:          ${manifest.alert}`]),
    `RingRift:       ${manifest.version}`,
    ...text(bundleFiles.system).split("\n").filter(Boolean),
    `NVIDIA driver:  ${smi?.driverVersion ?? "unknown"}`,
    `CUDA:           ${/<cuda_(?:umd_)?version>([\d.]+)/.exec(text(bundleFiles.smi))?.[1] ?? "unknown"}`,
    ...manifest.notes.flatMap((note) => ["", note]),
    ...section("GPUs", bundleFiles.smi, gpuLines(smi, text(bundleFiles.parts)), 1000),
    ...section("GPU and hardware messages in the kernel log", bundleFiles.kernel, kernel, 50),
    ...section("Fault history", bundleFiles.events, history(events), 100),
    ...(fromServer === undefined
      ? []
      : section("Events on the servers", bundleFiles.serverEvents, history(fromServer), 100)),
    ...section(
      "Validations",
      bundleFiles.events,
      validationsOf(events, text(bundleFiles.maintenance)).flatMap(validationLines),
      300,
    ),
    "",
    "== Files",
    ...manifest.files.map((entry) => `${entry.file.padEnd(30)}${entryStatusText(entry)}`),
  ];
  return `${lines.map(singleLine).join("\n")}\n`;
}

export function smiReportOf(entries: readonly BundleEntry[]): SmiReport | null {
  try {
    return parseSmi(textOfEntry(entries, bundleFiles.smi));
  } catch {
    return null;
  }
}

/** nvidia-smi no longer lists a lost GPU, so its numbers come from the agent's hardware baseline. */
function gpuLines(smi: SmiReport | null, baseline: string): readonly string[] {
  const listed = smi?.gpus ?? [];
  const known = partsMemorySchema.safeParse(parseJson(baseline)).data?.parts.gpu ?? [];
  const absence = smi === null ? "state unknown" : "LOST, not listed by nvidia-smi";
  const numbers = (serial: string | undefined, uuid: string): string =>
    `  Serial number ${serial ?? "unknown"}, UUID ${uuid.startsWith("GPU-") ? uuid : "unknown"}`;
  return [
    ...known
      .filter(({ place }) => !listed.some(({ busId }) => busId === place))
      .flatMap(({ id, place, name, model, serial }) => [
        `${place}  ${model}, last seen as GPU ${name || "unknown"}: ${absence}`,
        numbers(serial, id),
      ]),
    ...listed.flatMap(({ busId, index, name, serial, uuid, vbios }) => {
      const before = known.find(({ id, place }) => (uuid.startsWith("GPU-") ? id === uuid : place === busId));
      // The driver renumbers the remaining GPUs after a loss.
      const former = before?.name && before.name !== String(index) ? ` (previously GPU ${before.name})` : "";
      return [
        `${busId}  ${name}, current index ${index}${former}, VBIOS ${vbios || "unknown"}`,
        numbers(serial ?? before?.serial, before?.id ?? uuid),
      ];
    }),
  ];
}

function validationsOf(events: readonly TimedEvent[], state: string): readonly Validation[] {
  const finished = events.flatMap((event) => (event.name === "VALIDATION_FINISHED" ? [event.data] : []));
  const latest = maintenanceSchema.pick({ validation: true }).safeParse(parseJson(state)).data?.validation;
  return latest === undefined || finished.some(({ id }) => id === latest.id)
    ? finished
    : [...finished, latest];
}

function validationLines(validation: Validation): readonly string[] {
  const { tests = [], gpus = [], bandwidth } = validation.result ?? {};
  return [
    `${timeText(validation.startedAt)}  ${validationText(validation)}`,
    ...tests.flatMap(({ name, outcome, summary, notes }) => [
      `  ${name}: ${outcomeLabels[outcome]}. ${summary}`,
      ...notes.map((note) => `    Note: ${note}`),
    ]),
    ...gpus
      .filter(({ outcome }) => outcome === "failed")
      .map(
        ({ index, serial, summary }) =>
          `  GPU ${index ?? "unknown"} (serial number ${serial ?? "unknown"}): ${summary}`,
      ),
    ...(bandwidth === undefined ? [] : [`  Bandwidth: ${bandwidthText(bandwidth)}`]),
  ];
}

function eventOf(json: unknown): readonly TimedEvent[] {
  const event = listedEventSchema.safeParse(json).data;
  const occurrence = event && readOccurrence(event.name, event.data);
  return event && occurrence ? [{ ...occurrence, at: event.time }] : [];
}

function timeText(seconds: number): string {
  return new Date(seconds * 1000).toJSON()?.replace(/\.\d+Z/, "Z") ?? "unknown";
}
