import type { LogLine } from "./log-line.ts";

/** What frameworks and scripts print while they start. Unlike a launcher's banner, every rank can print these. */
const startupPhrases = [
  "Setting ds_accelerator to",
  "nohup: ",
  "queued and waiting for resources",
  "wandb: Currently logged in",
  "wandb: Tracking run with",
  "GPU available: ",
  "Initializing distributed",
  "initializing torch distributed",
  "***** Running training",
  "Loading checkpoint shards:   0%",
  "were not passed to `accelerate",
  "Started a local Ray instance",
  "Seed set to",
  "Starting training",
  "Start training",
  "Starting job",
  "Starting run",
  "Job started",
  "Process rank: ",
  "Namespace(",
].map((phrase) => phrase.toLowerCase());

export const startPhrases = [...startupPhrases, "world size", "world_size"];

const resume =
  /\b(?:resum(?:ing|ed)|restor(?:ing|ed)) .{0,30}(?:from|checkpoint|training|step)|\bloading checkpoint (?!shards)/i;
/** A script prints the same first lines in every run. */
export const openingLines = 3;
const minOpeningLetters = 8;

/** Recognizes the lines with which a run begins. */
export interface RunStarts {
  /** Pass only lines that are neither findings nor parts of a traceback. */
  read(line: LogLine, isProgress: boolean): "startup" | "resume" | null;
  /** The largest number of ranks that the startup lines show, or 0. */
  worldSize(): number;
}

export function createRunStarts(): RunStarts {
  const openings = new Set<string>();
  let worldSize = 0;
  return {
    worldSize: () => worldSize,
    read({ number, body }, isProgress) {
      const [, world = 0, rank = -1] =
        /\bworld[_ ]size['"]?[ :=]{1,3}(\d{1,6})|Process rank: (\d{1,6})/i.exec(body) ?? [];
      worldSize = Math.max(worldSize, Number(world), Number(rank) + 1);
      if (resume.test(body)) return "resume";
      if (isProgress) return null;
      const lowerCase = body.slice(0, 300).toLowerCase();
      const letters = lowerCase.replace(/[^a-z]+/g, "");
      if (openings.has(letters) || startupPhrases.some((phrase) => lowerCase.includes(phrase)))
        return "startup";
      // Scripts print the date and host at their end too.
      const isTypical = letters.length >= minOpeningLetters && !/NCCL|^\S+$|^\w{3} \w{3} [ \d]\d /.test(body);
      if (number <= openingLines && isTypical) openings.add(letters);
      return null;
    },
  };
}
