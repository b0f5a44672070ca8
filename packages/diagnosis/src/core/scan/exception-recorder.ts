import { isInitialization } from "../rules/call-sites.ts";
import { ruleOf } from "../rules/catalog.ts";
import type { LogAttempt } from "./attempt.ts";
import { classifyException } from "./classification.ts";
import { createContinuations } from "./continuations.ts";
import { mergeChain } from "./exception-chains.ts";
import type { LogLine } from "./log-line.ts";
import type { ScannedFinding } from "./scanned-finding.ts";
import type { RaisedException } from "./tracebacks.ts";

const maxWriters = 256;
const maxJoinedLength = 2000;
/** Rich and terminals wrap the long out-of-memory message. */
const wrappedFigures = /[KMG]iB|PyTorch|memory in use|capaci?ty|is free/;

interface Recorded {
  readonly exception: RaisedException;
  readonly line: LogLine;
  readonly flags: number;
  readonly finding: ScannedFinding;
  /** The exception that it is chained to. */
  readonly earlier: ScannedFinding | undefined;
}

/** Adds one finding to the attempt for each chain of exceptions. */
export interface ExceptionRecorder {
  add(exception: RaisedException, line: LogLine, flags: number): void;
  /** Call it for every line. Returns whether the line is the message of the previous exception. */
  continueWith(line: LogLine, flags: number, isMessage: boolean): boolean;
  /** Refines a finding from a later line of the writer's exception. */
  inContext(finding: ScannedFinding, line: LogLine): ScannedFinding;
  clear(): void;
}

/** @param followsNativeError Whether a native library has just logged an error that no rule knows. */
export function createExceptionRecorder(
  attempt: LogAttempt,
  followsNativeError: () => boolean,
): ExceptionRecorder {
  const latest = new Map<string, Recorded>();
  const unfinished = createContinuations<Recorded>();

  function refine(finding: ScannedFinding, exception: RaisedException): ScannedFinding {
    // Bindings report a library's failure in their own words.
    if (
      finding.rule === "exception" &&
      /^(?:RuntimeError|Exception)$/.test(exception.name) &&
      followsNativeError()
    )
      return { ...finding, rule: "unclassified_error" };
    // PyTorch's allocator, which states the size, runs only once the GPU works.
    const isBareOom =
      finding.rule === "gpu_oom" && finding.numbers === undefined && exception.name !== "OutOfMemoryError";
    return isBareOom && isInitialization(exception, attempt.hasTrained())
      ? { ...finding, rule: "gpu_oom_at_start" }
      : finding;
  }

  function record(
    exception: RaisedException,
    line: LogLine,
    flags: number,
    earlier: ScannedFinding | undefined,
  ): void {
    latest.delete(line.writer);
    const classified = classifyException(exception, line, flags);
    if (classified === null) return;
    const own = refine(classified, exception);
    const finding = earlier === undefined ? own : mergeChain(attempt.remove(earlier), own, exception);
    attempt.add(finding);
    const recorded = { exception, line, flags, finding, earlier };
    if (latest.size >= maxWriters) latest.clear();
    latest.set(line.writer, recorded);
    // Python prints no colon after an exception without a message.
    const goesOn = exception.message.trim() === "" && line.body.trimEnd().endsWith(":");
    const lacksFigures =
      own.rule === "gpu_oom" && own.numbers?.bytes !== undefined && own.numbers.totalBytes === undefined;
    if (lacksFigures || (goesOn && ruleOf(own)?.phrases.length === 0)) unfinished.expect(line, recorded);
  }

  return {
    add: (exception, line, flags) =>
      record(exception, line, flags, exception.chain === null ? undefined : latest.get(line.writer)?.finding),
    continueWith(next, flags, isMessage) {
      const start = unfinished.take(next);
      if (start === undefined || !isMessage || start.line.text.length > maxJoinedLength) return false;
      const { exception, line, finding, earlier } = start;
      const message = next.body.trim();
      if (finding.rule === "gpu_oom" && !wrappedFigures.test(message)) return false;
      const joined = { text: `${line.text.trimEnd()} ${message}`, body: `${line.body.trimEnd()} ${message}` };
      attempt.remove(finding);
      record({ ...exception, message: `\n${message}` }, { ...line, ...joined }, flags | start.flags, earlier);
      return true;
    },
    inContext(finding, { writer }) {
      const exception = latest.get(writer)?.exception;
      if (exception === undefined) return finding;
      return { ...refine(finding, exception), ...(exception.location && { location: exception.location }) };
    },
    clear: () => latest.clear(),
  };
}
