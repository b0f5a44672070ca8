// core: pure

const skip =
  /\bskip|\babort(?:ed|ing)\b|(?:cannot|can't|could ?n[o']t|unable to|failed to) (?:allocate|run)|(?:not|n't) (?:be )?run\b|not enough memory|too small|will not produce useful/i;

/** Such parts do not apply to every GPU or node, and the rest of the test runs without them. */
export function isAboutOptionalPart(message: string): boolean {
  return /without 2 or more gpus|L1 cache test|Skipping (?:PCI-E link check|p2p tests)/i.test(message);
}

/** Whether a message without an error code says that its test did not run. */
export function saysSkipped(message: string): boolean {
  return skip.test(message) && !isAboutOptionalPart(message);
}

/** The info messages that contradict a `Pass`. DCGM tests GPUs in turn, and a later pass can overwrite a skip. */
export function skipsIn(info: string): readonly string[] {
  // Version 3 joins messages with a comma, and begins each with its GPU.
  return info.split(/\n|, (?=[A-Z])/).filter(saysSkipped);
}
