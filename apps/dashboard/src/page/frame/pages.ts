import type { JSX } from "preact";
import { AlertsPage } from "../alerts/alerts.tsx";
import { Home } from "../home/home.tsx";
import { MessagesPage } from "../messages/messages.tsx";
import { AuditPage } from "../pages/audit.tsx";
import { ClusterPage } from "../pages/cluster.tsx";
import { DaemonsPage } from "../pages/daemons.tsx";
import { EventsPage } from "../pages/events.tsx";
import { JobsPage } from "../pages/jobs.tsx";
import { NodesPage } from "../pages/nodes.tsx";
import { PipelinePage } from "../pages/pipeline.tsx";
import { UsagePage } from "../usage/usage.tsx";

export interface NamedPage {
  readonly path: string;
  readonly name: string;
  readonly show: () => JSX.Element;
  /** It is in the navigation only where the cluster has some. */
  readonly needs?: "hasPipeline" | "hasDaemons";
}

/** In the order of the navigation. */
export const pages: readonly NamedPage[] = [
  { path: "", name: "Overview", show: Home },
  { path: "alerts", name: "Alerts", show: AlertsPage },
  { path: "nodes", name: "Nodes", show: NodesPage },
  { path: "jobs", name: "Jobs", show: JobsPage },
  { path: "usage", name: "Usage", show: UsagePage },
  { path: "messages", name: "Notifications", show: MessagesPage },
  { path: "pipeline", name: "Pipeline", show: PipelinePage, needs: "hasPipeline" },
  { path: "daemons", name: "Daemons", show: DaemonsPage, needs: "hasDaemons" },
  { path: "events", name: "Events", show: EventsPage },
  { path: "cluster", name: "Cluster", show: ClusterPage },
  { path: "audit", name: "Audit", show: AuditPage },
];
