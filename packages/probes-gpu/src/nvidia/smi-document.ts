import { ProbeError } from "@ringrift/probe-kit";
import { errorText } from "@ringrift/protocol/internal";
import { readElements, type SmiElement } from "./smi-elements.ts";

export interface SmiXml {
  readonly root: SmiElement;
  /** Text around the document, where nvidia-smi complains of single GPUs. */
  readonly notices: string;
}

const opening = "<nvidia_smi_log";
const closing = "</nvidia_smi_log>";
/** Long parts that are not judged. */
const unread = ["accounted_processes", "supported_clocks"] as const;

/**
 * The document in the output of `nvidia-smi -q -x`.
 * @throws ProbeError `PROBE_BAD_INPUT` when it is missing, cut off or not well-formed; the text says which.
 */
export function parseSmiXml(output: string, takeGpu?: (gpu: SmiElement) => void): SmiXml {
  const start = output.indexOf(opening);
  const end = output.lastIndexOf(closing);
  if (start < 0) throw badOutput("nvidia-smi returned no XML document");
  if (end < start) throw badOutput("nvidia-smi returned truncated XML");
  const body = escapeNames(unread.reduce(withoutElement, output.slice(start, end + closing.length)));
  let root: SmiElement;
  try {
    root = readElements(body, takeGpu);
  } catch (error) {
    throw badOutput(`nvidia-smi returned malformed XML: ${errorText(error)}`);
  }
  // Some drivers print the definition of the document with it.
  const before = output
    .slice(0, start)
    .replace(/<!DOCTYPE[^[>]*\[[\s\S]*\]>/, "")
    .replace(/<[?!][^>]*>/g, "");
  return {
    root,
    notices: `${before}\n${output.slice(end + closing.length)}`.trim(),
  };
}

function badOutput(message: string): ProbeError {
  return new ProbeError(
    "PROBE_BAD_INPUT",
    `${message}.`,
    "Run `nvidia-smi -q -x` on the host and inspect the output.",
  );
}

/** Some drivers write process names as they are, so that `<` and `&` in one would spoil the whole document. */
function escapeNames(text: string): string {
  return text.replace(
    /(<process_name>)([^\n]*?)(<\/process_name>)/g,
    (_, open: string, name: string, close: string) =>
      open + name.replace(/&(?!(?:amp|lt|gt|quot|apos);)/g, "&amp;").replace(/</g, "&lt;") + close,
  );
}

function withoutElement(text: string, name: string): string {
  const open = `<${name}>`;
  const close = `</${name}>`;
  const parts: string[] = [];
  let from = 0;
  for (;;) {
    const start = text.indexOf(open, from);
    const end = start < 0 ? -1 : text.indexOf(close, start);
    if (end < 0) return parts.join("") + text.slice(from);
    parts.push(text.slice(from, start));
    from = end + close.length;
  }
}

/** The element at `path` below `element`; null where a name is missing. */
export function descend(element: SmiElement, ...path: readonly string[]): SmiElement | null {
  let current: SmiElement | null = element;
  for (let depth = 0; current !== null && depth < path.length; depth += 1)
    current = current.children[current.names.indexOf(path[depth] ?? "")] ?? null;
  return current;
}

/** The text at `path` below `element`; null where there is none. */
export function textAt(element: SmiElement, ...path: readonly string[]): string | null {
  return descend(element, ...path)?.text ?? null;
}

/** Text that stands between elements, where nvidia-smi writes messages in the middle of its document. */
export function mixedTexts(element: SmiElement, found: string[] = []): string[] {
  if (element.children.length === 0) return found;
  if (element.text !== "") found.push(element.text);
  element.children.forEach((child) => void mixedTexts(child, found));
  return found;
}

/** Every text of the element and below it, a line for each. */
export function allText({ text, children }: SmiElement): string {
  return children.length === 0 ? text : `${text}\n${children.map(allText).join("\n")}`;
}
