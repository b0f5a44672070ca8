// core: pure
import { eventTitle } from "@ringrift/protocol";

/** An event's name as a title, such as "Node down". */
export function eventLabel(name: string): string {
  if (name === "JOB_HUNG") return "Job stuck";
  const [first = "", ...rest] = eventTitle(name).split("_");
  const lead = first === "GPU" ? first : first.charAt(0) + first.slice(1).toLowerCase();
  return [lead, ...rest.map((word) => word.toLowerCase())].join(" ");
}
