import { mistakeInUrl, post } from "../../post.ts";
import { oneField, type ReceiverType } from "../../receiver.ts";

/** Such services count the calls: healthchecks.io leaves some out from the sixth in a minute on, and may refuse the caller. */
const keepGapMs = 60_000;

/**
 * A service that tells people when it is no longer called: a dead man's switch. The leader calls it once a minute, so it also
 * notices when all servers are down, or cannot reach the outside.
 */
export const heartbeat: ReceiverType = {
  type: "heartbeat",
  target: "ping URL of a dead man's switch",
  example: "https://hc-ping.com/SECRET",
  form: oneField(
    { label: "URL", example: "https://hc-ping.com/…" },
    {
      title: "Heartbeat",
      needs: "a URL",
      hint: "The leader pings this URL every minute, and that service notifies you if the pings stop. Alerts are not sent to it.",
      keepsList: true,
    },
  ),
  remindSeconds: null,
  removesDoubles: false,
  gapMs: 0,
  mistakeIn: mistakeInUrl,
  open: (url) => ({
    tell: (_message, signal) => post(url, { method: "GET" }, signal),
    keep: (_state, signal) => post(url, { method: "GET" }, signal),
    keepGapMs,
  }),
};
