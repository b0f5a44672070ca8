const installed = "NVRM: The NVIDIA GPU # (PCI ID: #) installed in";
/**
 * The messages that have their GPU in one line and their fault in another, up to where they have
 * said it. `#` stands for a number of the GPU. Each version breaks their lines elsewhere.
 */
const sentences = [
  `${installed} this system has fallen off the bus`,
  `${installed} this system is not supported by`,
  `${installed} this vGPU host system is not supported by`,
  `${installed} this system requires use of the NVIDIA open kernel modules`,
  "NVRM: The NVIDIA GPU # installed in the system requires auto onlining mode",
];
const numbers = /\b[0-9a-f]{4,8}:[0-9a-f:.]+/gi;
const prefix = "NVRM: ";
/** No message of the kernel is longer, and a longer one would keep the agent busy. */
const maxLength = 1024;
const maxLines = 64;
const maxOpen = 16;
/** A sentence that has not gone on within so many lines of the driver never will. */
const maxLinesBetween = 32;

/**
 * Takes apart records of several lines, and puts together the sentences about one GPU. A line is joined only where it goes on
 * with such a sentence, word for word: every other message stands by itself.
 *
 * @returns A function that takes the messages of a log in their order.
 */
export function createWholeMessages(): (message: string) => readonly string[] {
  let open: readonly { readonly text: string; readonly line: number }[] = [];
  let lines = 0;
  const whole = (line: string): string => {
    if (!line.startsWith(prefix)) return line;
    lines += 1;
    const rest = line.slice(prefix.length);
    open = open.filter((sentence) => lines - sentence.line <= maxLinesBetween);
    // Where the lines of several GPUs are mixed, each keeps its turn.
    const begun = open.find(({ text }) => stateOf(`${text} ${rest}`) !== "other");
    // One that goes on in unknown words must not take the end of the next.
    const ended = begun ?? (/^(?:installed in|requires) /.test(rest) ? open[0] : undefined);
    open = open.filter((sentence) => sentence !== ended);
    const text = begun === undefined ? line : `${begun.text} ${rest}`.slice(0, maxLength);
    if (text.startsWith("NVRM: The NVIDIA ") && stateOf(text) === "open")
      open = [...open, { text, line: lines }].slice(-maxOpen);
    return text;
  };
  return (message) =>
    message
      .split("\n", maxLines)
      .map((line) => line.slice(0, maxLength).trim())
      .filter((line) => line !== "")
      .map(whole);
}

function stateOf(text: string): "open" | "whole" | "other" {
  const plain = text.replace("NVIDIA vGPU", "NVIDIA GPU").replaceAll(numbers, "#").replaceAll(/\s+/g, " ");
  if (sentences.some((sentence) => plain.startsWith(sentence))) return "whole";
  return sentences.some((sentence) => sentence.startsWith(plain)) ? "open" : "other";
}
