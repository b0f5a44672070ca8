// core: pure
import type { HeartbeatFrame } from "./frames.ts";

/** Any 15 digits are a safe integer. */
const count = String.raw`(0|[1-9]\d{0,14})`;
const pattern = new RegExp(
  String.raw`^\{"type":"heartbeat","seq":${count},"incarnation":\{"boot":${count},"counter":${count}\},` +
    String.raw`"loopLagMs":${count},"epoch":"(\d{1,16}\.\d{1,16})","leaderId":(?:null|"([\w.:@[\]-]{1,128})")\}$`,
);

/** Reads a server's most frequent frame, if it is valid and spelled as agents send it. Null for any other text. */
export function matchAgentHeartbeat(text: string): HeartbeatFrame | null {
  const match = pattern.exec(text);
  if (match === null) return null;
  return {
    type: "heartbeat",
    seq: Number(match[1]),
    incarnation: { boot: Number(match[2]), counter: Number(match[3]) },
    loopLagMs: Number(match[4]),
    epoch: match[5] as string,
    leaderId: match[6] ?? null,
  };
}
