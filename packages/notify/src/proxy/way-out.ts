import { connectionFault, type HttpQuestion } from "@ringrift/http-client";
import { askDirectly, type Outcome, outcomeOf } from "../exchange.ts";
import { portOf } from "./proxy-choice.ts";
import { openPassage } from "./through-proxy.ts";

/** So long a proxy has to connect, which leaves time to ask directly. */
const connectMs = 3000;
const rememberedMs = 600_000;
const mostRemembered = 1000;
/** With these a proxy says that it does not reach a receiver without TLS, or may not. A receiver can say them too. */
const ofProxy: ReadonlySet<number> = new Set([403, 407, 500, 502, 503, 504]);

/** By receiver: that the proxy kept silent or hung up, or that the direct way failed. The next message gives all its time to the other way. */
const silent = new Map<string, { readonly way: "proxy" | "direct"; readonly at: number }>();

/** Asks through the proxy, and directly where that does not reach the receiver. A failure names the proxy. */
export async function askByProxy(proxy: URL, url: URL, question: HttpQuestion): Promise<Outcome> {
  const last = silent.get(url.origin);
  const avoided = last !== undefined && performance.now() - last.at < rememberedMs ? last.way : null;
  const ways = avoided === "proxy" ? (["direct", "proxy"] as const) : (["proxy", "direct"] as const);
  const tried: Partial<Record<"proxy" | "direct", Outcome>> = {};
  for (const way of ways) {
    if (question.signal.aborted) break;
    const outcome =
      way === "direct"
        ? await askDirectly(url, question)
        : await throughProxy(proxy, url, question, avoided === "direct");
    tried[way] = outcome;
    if (silent.size >= mostRemembered) silent.clear();
    if ("problem" in outcome && (way === "direct" || outcome.isSilent || outcome.mayHaveArrived))
      silent.set(url.origin, { way, at: performance.now() });
    if (!mayTryOtherWay(outcome, way, url)) break;
  }
  return summary(`the proxy ${proxy.hostname}:${portOf(proxy)}`, tried.proxy, tried.direct);
}

async function throughProxy(
  proxy: URL,
  url: URL,
  question: HttpQuestion,
  isPatient: boolean,
): Promise<Outcome> {
  const signal = isPatient
    ? question.signal
    : AbortSignal.any([question.signal, AbortSignal.timeout(connectMs)]);
  return await openPassage(proxy, url, signal).then(
    (send) => outcomeOf(send(question)),
    (cause: unknown) => {
      const { fault, reason } = connectionFault(cause);
      return { problem: reason, mayHaveArrived: false, isSilent: fault === "timeout", cause };
    },
  );
}

function mayTryOtherWay(outcome: Outcome, way: "proxy" | "direct", { protocol }: URL): boolean {
  if ("problem" in outcome) return !outcome.mayHaveArrived;
  return (
    way === "proxy" && protocol === "http:" && ofProxy.has(outcome.status) && outcome.retryAfter === undefined
  );
}

function summary(name: string, byProxy: Outcome | undefined, direct: Outcome | undefined): Outcome {
  if (direct !== undefined && "status" in direct) return direct;
  const directly = direct === undefined ? [] : [`directly: ${direct.problem}`];
  if (byProxy !== undefined && "status" in byProxy)
    return { ...byProxy, way: [`through ${name}`, ...directly].join("; ") };
  const first =
    byProxy === undefined
      ? `${name} did not respond on the last attempt`
      : `through ${name}: ${byProxy.problem}`;
  return {
    problem: [first, ...directly].join("; "),
    mayHaveArrived: byProxy?.mayHaveArrived === true || direct?.mayHaveArrived === true,
    isSilent: false,
    cause: (byProxy ?? direct)?.cause,
  };
}
