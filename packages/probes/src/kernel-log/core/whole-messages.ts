/** The one message that has its GPU in one line and its fault in another. `#` stands for a number of the GPU. */
const deadGpu =
  "NVRM: The NVIDIA GPU # (PCI ID: #) installed in this system has fallen off the bus and is not responding to commands.";
const numbers = /\b[0-9a-f]{4,8}:[0-9a-f:.]+/gi;

/**
 * Takes apart records of several lines, and puts together what the driver says of a dead GPU. A line is joined only where it goes on
 * with that sentence, word for word: every other message stands by itself.
 *
 * @returns A function that takes the messages of a log in their order.
 */
export function createWholeMessages(): (message: string) => readonly string[] {
  let opening: string | null = null;
  const whole = (line: string): string => {
    if (!line.startsWith("NVRM: ")) return line;
    const joined = `${opening} ${line.slice("NVRM: ".length)}`;
    const goesOn = opening !== null && beginsSentence(joined);
    if (goesOn) opening = joined;
    else if (line.startsWith("NVRM: The NVIDIA GPU ")) opening = beginsSentence(line) ? line : null;
    // Once it has said what is wrong, the rest would say it a second time.
    if (opening?.includes("fallen off the bus")) opening = null;
    return goesOn ? joined : line;
  };
  return (message) =>
    message
      .split("\n")
      .map((line) => line.trim())
      .filter((line) => line !== "")
      .map(whole);
}

function beginsSentence(text: string): boolean {
  return deadGpu.startsWith(text.replaceAll(numbers, "#").replaceAll(/\s+/g, " "));
}
