import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { isUtcPage, view } from "../address.ts";
import { dataTime, home, isComplete, readsFrom, silence, summary } from "../live.ts";
import { Ring } from "../ring.tsx";
import { Search } from "../search.tsx";
import { span, zoneText } from "../words.ts";
import { type NamedPage, pages } from "./pages.ts";

/** On a narrow screen the others are behind "More". */
const firstPages = 4;

export function Top(): JSX.Element {
  const [only, second] = home.value?.hosts ?? [];
  const name = (second === undefined ? only?.id : undefined) ?? summary.value?.clusterId;
  return (
    <header class="top">
      <button type="button" class="skip main" onClick={() => document.querySelector("main")?.focus()}>
        Skip to content
      </button>
      <a class="name" href="#/">
        <Ring tone="brand" />
        <span>{name ?? "RingRift Health"}</span>
      </a>
      <Navigation />
      <Search />
      <Clock />
      <Zone />
    </header>
  );
}

function Navigation(): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  const [here = ""] = view.value.path;
  const shown = pages.filter(
    ({ path, needs }) => needs === undefined || path === here || home.value?.[needs] !== false,
  );
  const alerts = home.value?.alerts ?? 0;
  const linkTo = ({ path, name }: NamedPage): JSX.Element => (
    <a
      key={path}
      href={`#/${path}`}
      aria-current={path === here ? "page" : undefined}
      onClick={() => setOpen(false)}
    >
      {name} {path === "alerts" && alerts > 0 && <span class="count">{alerts > 99 ? "99+" : alerts}</span>}
    </a>
  );
  return (
    <nav aria-label="Pages" onKeyDown={({ key }) => key === "Escape" && setOpen(false)}>
      {shown.slice(0, firstPages).map(linkTo)}
      <button type="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        More
      </button>
      <div>{shown.slice(firstPages).map(linkTo)}</div>
    </nav>
  );
}

const clockText = new Intl.DateTimeFormat("en-GB", { timeStyle: "medium" });

/** The time of the newest data. Its dot beats with the data, so an idle page draws nothing in between. */
function Clock(): JSX.Element {
  if (silence.value !== null) return <span class="live">no data for {span(0, silence.value)}</span>;
  if (!isComplete.value) return <span class="live">no data yet</span>;
  const time = new Date(dataTime.value * 1000);
  return (
    <span
      class={`live on${dataTime.value % 2 === 0 ? " beat" : ""}`}
      title={`Connected to ${readsFrom.value}`}
    >
      <span class="hidden">Live, last updated at </span>
      <time>{isUtcPage.value ? time.toISOString().slice(11, 19) : clockText.format(time)}</time>
    </span>
  );
}

/** Labels every time on the page. */
function Zone(): JSX.Element {
  if (isUtcPage.value)
    return (
      <span class="zone dim" title="Usage is recorded in UTC days">
        UTC
      </span>
    );
  return (
    <span
      class="zone dim"
      title={`Times are in this browser's time zone, ${clockText.resolvedOptions().timeZone}`}
    >
      {zoneText(dataTime.value)}
    </span>
  );
}
