import { closeSync, openSync } from "node:fs";
import { createJournalSource } from "./journal-source.ts";

// Reads the journal while this process has no file descriptor left for it.
const source = createJournalSource(
  "journalctl",
  { bootId: "boot", cursor: null, clock: () => ({ monotonic: 100, wall: 100 }) },
  "/",
);
const held: number[] = [];
try {
  for (;;) held.push(openSync("/dev/null", "r"));
} catch {
  // Now all are taken.
}
const { problem } = await source.read();
for (const descriptor of held) closeSync(descriptor);
process.stdout.write(problem?.reason ?? "no problem");
