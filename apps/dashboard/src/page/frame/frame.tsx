import { computed } from "@preact/signals";
import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { view } from "../address.ts";
import { PauseBanner } from "../automation.tsx";
import { OpenDialog } from "../dialog.tsx";
import {
  isClosed,
  isSilent,
  otherServers,
  ownServer,
  readsFrom,
  reconnect,
  silence,
  summary,
} from "../live.ts";
import { NodePage } from "../node/node.tsx";
import { JobPage } from "../pages/job.tsx";
import { SignInForm } from "../sign-in.tsx";
import { span } from "../words.ts";
import { Foot } from "./foot.tsx";
import { pages } from "./pages.ts";
import { Top } from "./top.tsx";

/** What every page has: the way to the others, search, whether it is live, and the servers. */
export function Frame(): JSX.Element {
  return (
    <div class={isSilent.value ? "old" : ""}>
      <Top />
      <main tabIndex={-1}>
        <Connection />
        <PauseBanner />
        <Content />
      </main>
      <Foot />
      <OpenDialog />
    </div>
  );
}

const firstPart = computed(() => view.value.path[0] ?? "");
const secondPart = computed(() => view.value.path[1] ?? "");

function Content(): JSX.Element {
  const [first, id] = [firstPart.value, secondPart.value];
  const isFirst = useRef(true);
  // Another page begins at its top, for the eye, the keyboard and a screen reader.
  useLayoutEffect(() => {
    if (!isFirst.current) {
      document.querySelector("main")?.focus({ preventScroll: true });
      scrollTo(0, 0);
    }
    isFirst.current = false;
  }, [first, id]);
  if (isClosed.value)
    return (
      <section class="card">
        <h1 class="title">Sign-in required</h1>
        <SignInForm needs="viewer" onDone={reconnect} />
      </section>
    );
  if (first === "nodes" && id !== "") return <NodePage key={id} id={id} />;
  if (first === "jobs" && id !== "") return <JobPage key={id} id={id} />;
  const Shown = pages.find(({ path }) => path === first)?.show;
  return Shown === undefined ? <h1>Page not found: {first}</h1> : <Shown />;
}

/** Says when what the page shows is old, and when it comes from another server. */
function Connection(): JSX.Element {
  const own = new URL(ownServer).host;
  const from = readsFrom.value;
  const others = otherServers.map((server) => (
    <span key={server}>
      {" "}
      <a href={server}>{new URL(server).host}</a>
    </span>
  ));
  return (
    <div role="status" class="connection">
      {silence.value !== null && !isClosed.value && (
        <p class="say bad">
          No server has responded <span aria-live="off">for {span(0, silence.value)}</span>.{" "}
          {summary.value === null ? "" : "Showing the last known state."}{" "}
          {others.length > 0 && <>Try another server:{others}</>}
        </p>
      )}
      {silence.value === null && from !== ownServer && (
        <p class="say">
          {own} is unreachable. Showing read-only data from {new URL(from).host}. To make changes, open{" "}
          <a href={from}>that server's dashboard</a>.
        </p>
      )}
    </div>
  );
}
