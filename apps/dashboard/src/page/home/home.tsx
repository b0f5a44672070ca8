import { computed } from "@preact/signals";
import type { LiveHost } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { nodeLink } from "../address.ts";
import { CheckList } from "../checks.tsx";
import { DayLoad } from "../curve/day-load.tsx";
import { UsableGpus } from "../curve/usable-gpus.tsx";
import { Fleet } from "../fleet/fleet.tsx";
import { Hero } from "../hero.tsx";
import { HostCard, OnlyHost } from "../host/host-card.tsx";
import { home, isComplete, summary } from "../live.ts";
import { RepairBanner } from "../node/repair.tsx";
import { SetupNoteBanner } from "../setup-note.tsx";
import { Value } from "../sign.tsx";
import { count, type Figure, figures } from "../words.ts";
import { clusterHeadline } from "./headline.ts";
import { Jobs } from "./jobs.tsx";
import { Lately } from "./lately.tsx";
import { Needs } from "./needs.tsx";
import { Steps } from "./steps.tsx";
import { Untold } from "./untold.tsx";

const isSmall = computed(() => home.value?.hosts != null);
const hasNeeds = computed(() => (summary.value?.needs.length ?? 0) > 0);
const hasGpus = computed(() => (summary.value?.counts.gpus ?? 0) > 0);
/** The node of a cluster that has one. */
const onlyId = computed(() => (home.value?.hosts?.length === 1 ? home.value.hosts[0]?.id : undefined));

/**
 * What an operator sees first: whether somebody must come, for what, and what to do. Each part follows its own data, so that a new
 * value does not compose the map anew.
 */
export function Home(): JSX.Element {
  if (!isComplete.value) return <h1>Connecting…</h1>;
  return (
    <>
      <Top />
      {isSmall.value ? (
        <div class="columns">
          <div>
            <AllNeeds />
            <Hosts />
          </div>
          <div>
            <NextSteps />
            <div class="card">
              <Lately most={7} />
            </div>
          </div>
        </div>
      ) : (
        <div class={hasNeeds.value ? "board troubled" : "board"}>
          <div>
            <AllNeeds />
            <FleetJobs />
            <NextSteps />
          </div>
          <div>
            <Fleet />
            <div class="card past">
              {hasGpus.value && <UsableGpus />}
              <Lately most={5} />
            </div>
          </div>
        </div>
      )}
    </>
  );
}

function Top(): JSX.Element | null {
  if (summary.value === null) return null;
  const of = onlyId.value === undefined ? "" : `node=${encodeURIComponent(onlyId.value)}&`;
  return (
    <>
      <Hero headline={clusterHeadline(summary.value, home.value)}>
        {!isSmall.value && hasGpus.value && <Totals />}
        {isSmall.value && (hasGpus.value || of !== "") && (
          <DayLoad of={of} series={hasGpus.value ? "gpuUse" : "cpuUse"} />
        )}
      </Hero>
      <Untold needs={summary.value.needs} />
      <RepairBanner nodes={summary.value.repairing ?? []} />
      <SetupNoteBanner note={home.value?.setupNote} />
    </>
  );
}

function Totals(): JSX.Element {
  const { gpus = 0, usableGpus = 0 } = summary.value?.counts ?? {};
  const { busy = null, watts = null, celsius = null } = home.value?.gpus ?? {};
  const totals: readonly (readonly [string, Figure])[] = [
    ["Usable GPUs", [count(usableGpus), `of ${count(gpus)}`]],
    ["In use", busy === null ? ["unknown", ""] : [count(busy), "GPUs"]],
    ["Power", figures.watts(watts)],
    ["Max temperature", figures.celsius(celsius)],
  ];
  return (
    <dl class="totals">
      {totals.map(([name, figure]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>
            <Value of={figure} />
          </dd>
        </div>
      ))}
    </dl>
  );
}

function AllNeeds(): JSX.Element {
  return (
    <Needs needs={summary.value?.needs ?? []} more={summary.value?.moreNeeds ?? 0} here={onlyId.value} />
  );
}

function NextSteps(): JSX.Element {
  return <Steps steps={home.value?.steps ?? []} isFolded={hasNeeds.value} />;
}

function FleetJobs(): JSX.Element | null {
  return home.value && <Jobs home={home.value} />;
}

function Hosts(): JSX.Element {
  const { jobs = [] } = home.value ?? {};
  const hosts: readonly LiveHost[] = home.value?.hosts ?? [];
  const checked = summary.value?.firstRun?.host ?? null;
  const Card = hosts.length === 1 ? OnlyHost : HostCard;
  return (
    <>
      {hosts.length === 0 && <p class="card dim">No agents have connected yet.</p>}
      {hosts.map((host) => (
        <Card key={host.id} host={host} jobs={jobs} />
      ))}
      {checked !== null && (
        <section class="card" aria-labelledby="checks">
          <div class="head">
            <h2 id="checks">Checks</h2>
            <a class="right" href={nodeLink(checked.id)}>
              Details for {checked.id}
            </a>
          </div>
          <CheckList checks={checked.checks} />
        </section>
      )}
    </>
  );
}
