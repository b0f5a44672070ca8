import type { LiveAlerts } from "@ringrift/protocol";
import { capitalized, type LiveNeed, type ReceiverList } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import { link, setQuery, view } from "../address.ts";
import { useAnswer } from "../ask.ts";
import { Loading, Problem } from "../form.tsx";
import { useTitle } from "../frame/tab.ts";
import { Hero } from "../hero.tsx";
import { Age, AutomationTag, NeedBody, NodesButton, toneOf } from "../home/needs.tsx";
import { Untold } from "../home/untold.tsx";
import { rowKey } from "../open-row.ts";
import { Sign } from "../sign.tsx";
import { counted } from "../words.ts";
import { Over, Pending, Where } from "./lists.tsx";
import { Silences } from "./silences.tsx";

/** With fewer, people see all cards sooner than they search. */
const leastForSearch = 6;

/** The open alerts as cards. Beside them stand the faults that are no alerts yet, and those that are over. */
export function AlertsPage(): JSX.Element {
  useTitle("Alerts");
  const { q = "" } = view.value.query;
  const answer = useAnswer<LiveAlerts>(`v1/live/alerts?q=${encodeURIComponent(q)}`, 2);
  const told = useAnswer<ReceiverList>("v1/receivers", 10).value?.headline;
  // The field of the search must not vanish while its answer is on the way.
  const page = useRef(answer.value);
  page.current = answer.value ?? page.current;
  const cards = useSteadyOrder(page.current?.cards ?? []);
  const hasSearch = useRef(false);
  hasSearch.current ||= q !== "" || cards.length >= leastForSearch;
  if (page.current === null) return <Loading problem={answer.problem} />;
  const { headline, moreCards, pending, morePending } = page.current;
  const isUntold = cards.some(({ untold }) => untold === "no_receiver");
  return (
    <div class="alerts">
      <Hero headline={headline}>
        {told !== undefined && !isUntold && (
          <a class={told.tone === "ok" ? "dim" : told.tone} href={link(["messages"])}>
            {told.title}
          </a>
        )}
      </Hero>
      <Problem text={answer.problem} />
      <Untold needs={cards} />
      <div class="columns">
        <section aria-label="Open alerts">
          {hasSearch.current && (
            <input
              type="search"
              aria-label="Search alerts"
              placeholder="Search alerts"
              value={q}
              onInput={(event) => setQuery({ q: event.currentTarget.value })}
            />
          )}
          {cards.map((card) => (
            <Card key={rowKey(card)} card={card} />
          ))}
          {moreCards > 0 && <p>Use the search to find {counted(moreCards, "more alert group")}.</p>}
          {q !== "" && cards.length === 0 && <p>No open alerts match the search.</p>}
        </section>
        <div>
          <Pending faults={pending} more={morePending} />
          <Silences />
          <Over search={q} openNow={headline.title + headline.text} />
        </div>
      </div>
    </div>
  );
}

/** Those that somebody takes care of come last. One that is answered while people look stays where their thumb is. */
function useSteadyOrder(cards: readonly LiveNeed[]): readonly LiveNeed[] {
  const wasOpen = useRef(new Set<string>());
  const isFirst = (card: LiveNeed): boolean => card.handled === null || wasOpen.current.has(rowKey(card));
  const first = cards.filter(isFirst);
  wasOpen.current = new Set(first.map(rowKey));
  return [...first, ...cards.filter((card) => !isFirst(card))];
}

function Card({ card }: { card: LiveNeed }): JSX.Element {
  const { node, nodes, fault } = card;
  const tone = toneOf(card);
  return (
    <article class={`card alert${tone === "unknown" ? " quiet" : ""}`}>
      <p class="head">
        <Sign tone={tone} />
        <b class={tone}>{capitalized(fault.severity)}</b>
        {nodes === undefined ? <Where node={node} subject={fault.subject} /> : <NodesButton need={card} />}
        <Age need={card} />
      </p>
      <h2>
        {fault.summary}
        <AutomationTag need={card} />
      </h2>
      <NeedBody need={card} />
    </article>
  );
}
