import { eventLabel, occurrenceText } from "@ringrift/presentation/internal";
import { type CloudEvent, readOccurrence } from "@ringrift/protocol/internal";
import { dateTime, pad, screenWidth, textWidth, tint, wrap } from "./table.ts";

const nameWidth = "PIPELINE_STAGE_OVERDUE".length;
const nodeWidth = 12;

/** One event: when, what, about which node, and the rest as a sentence. The sentence stands below where the line is too long. */
export function eventLine(event: CloudEvent, width: number = screenWidth()): string {
  const name = eventName(event);
  const { nodeId, leaderId } = event.data;
  const node = typeof nodeId === "string" ? nodeId : typeof leaderId === "string" ? leaderId : "cluster";
  const time = event.time.replace(/\.\d+Z$/, "Z");
  const indent = time.length + 2;
  const start = `${eventLabel(name).padEnd(nameWidth)}  ${pad(node, nodeWidth)}`;
  const text = eventText(name, event);
  const line = `${start}  ${text}`.trimEnd();
  if (indent + textWidth(line) <= width) return `${tint(time, "dim")}  ${line}`;
  const below = `${wrap(start, indent, width)}\n${wrap(text, indent, width)}`.replace(/ +$/gm, "");
  return `${tint(time, "dim")}${below.slice(time.length)}`;
}

/** `NODE_DOWN` of the type `io.ringrift.health.node_down`. */
function eventName({ type }: CloudEvent): string {
  return type.slice(type.lastIndexOf(".") + 1).toUpperCase();
}

/** What happened, for people. A name that this version does not know is shown with its bare data. */
function eventText(name: string, { data, cause }: CloudEvent): string {
  const known = readOccurrence(name, data);
  if (known !== null) return occurrenceText(known, dateTime, cause);
  return Object.entries(data)
    .filter(([key]) => key !== "nodeId")
    .map(([key, value]) => `${key}=${typeof value === "string" ? value : JSON.stringify(value)}`)
    .join(" ");
}
