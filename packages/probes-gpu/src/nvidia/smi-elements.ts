// core: pure

/** One element with the text of its own and its child elements in order. */
export interface SmiElement {
  readonly name: string;
  readonly id: string | null;
  readonly text: string;
  readonly children: readonly SmiElement[];
  /** Those of the children. A child is looked up thousands of times for each document, and `indexOf` is quicker than a loop. */
  readonly names: readonly string[];
}

interface OpenElement extends SmiElement {
  text: string;
  readonly children: SmiElement[];
  readonly names: string[];
}

const maxDepth = 20;
const none: readonly never[] = [];
const entities: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };
const xmlName = String.raw`[A-Za-z_][\w.:-]*`;
const attribute = String.raw`\s+${xmlName}\s*=\s*(?:"[^<"]*"|'[^<']*')`;
/** Nine in ten elements hold only a value. */
const plainValue = new RegExp(String.raw`\s*<(${xmlName})>([^<]*)</\1>`, "y");
/** Text, and then an end tag, a start tag, text that is taken as it is, or a remark. */
const otherPart = new RegExp(
  String.raw`([^<]*)<(?:/(${xmlName})\s*|(${xmlName})((?:${attribute})*)\s*(/?)|!\[CDATA\[(.*?)\]\]|!--.*?--|\?.*?\?)>`,
  "sy",
);

/**
 * The root of the XML that nvidia-smi writes, from its start tag to its end tag. A parser for all XML costs an agent too
 * much CPU time. Entities that a document defines are never expanded.
 *
 * @param takeGpu Gets each `gpu` element of the root as soon as it is complete, instead of the root. The elements of one
 *   GPU are then collected young, while those of all GPUs would reach the old generation.
 * @throws SyntaxError where it is not well-formed
 */
export function readElements(xml: string, takeGpu?: (gpu: SmiElement) => void): SmiElement {
  const outside: OpenElement = { name: "", id: null, text: "", children: [], names: [] };
  const open: OpenElement[] = [outside];
  let inner = outside;
  for (let at = 0; at < xml.length; ) {
    if (takeGpu !== undefined && open.length === 2 && inner.names.at(-1) === "gpu") {
      inner.names.pop();
      takeGpu(inner.children.pop() as SmiElement);
    }
    plainValue.lastIndex = at;
    const value = plainValue.exec(xml);
    if (value !== null) {
      at = plainValue.lastIndex;
      const name = value[1] ?? "";
      inner.children.push({ name, id: null, text: decode(value[2] ?? ""), children: none, names: none });
      inner.names.push(name);
      continue;
    }
    otherPart.lastIndex = at;
    const part = otherPart.exec(xml);
    if (part === null) throw new SyntaxError(`invalid tag in <${inner.name}>`);
    at = otherPart.lastIndex;
    takePart(part, inner, open);
    inner = open.at(-1) ?? outside;
  }
  if (inner !== outside) throw new SyntaxError(`<${inner.name}> is not closed`);
  const [root, ...more] = outside.children;
  if (root === undefined || more.length > 0) throw new SyntaxError("expected a single root element");
  return root;
}

/** @param open The elements that have begun and not ended; `inner` is the last of them. */
function takePart(part: RegExpExecArray, inner: OpenElement, open: OpenElement[]): void {
  const { 1: text = "", 2: ended, 3: name, 4: attributes = "", 5: slash, 6: asItIs = "" } = part;
  addText(inner, decode(text));
  addText(inner, asItIs.trim());
  if (ended !== undefined && open.pop()?.name !== ended)
    throw new SyntaxError(`</${ended}> does not match <${inner.name}>`);
  if (name === undefined) return;
  if (open.length > maxDepth) throw new SyntaxError(`nesting exceeds ${maxDepth} levels`);
  const element: OpenElement = { name, id: idIn(attributes), text: "", children: [], names: [] };
  inner.children.push(element);
  inner.names.push(name);
  if (slash === "") open.push(element);
}

function addText(element: OpenElement, text: string): void {
  if (text !== "") element.text = element.text === "" ? text : `${element.text}\n${text}`;
}

function idIn(attributes: string): string | null {
  const id = attributes === "" ? undefined : /\sid\s*=\s*(["'])(.*?)\1/s.exec(attributes)?.[2];
  return id === undefined ? null : decode(id);
}

function decode(text: string): string {
  const trimmed = text.trim();
  return trimmed.includes("&") ? trimmed.replace(/&(?:(#?\w+);)?/g, letterOf) : trimmed;
}

function letterOf(written: string, name: string = ""): string {
  if (Object.hasOwn(entities, name)) return entities[name] ?? "";
  const code = /^#(?:\d+|x[\da-f]+)$/i.test(name) ? Number(`0${name.slice(1)}`) : 0;
  if (code > 0 && code <= 0x10ffff) return String.fromCodePoint(code);
  throw new SyntaxError(`invalid character reference ${written.slice(0, 40)}`);
}
