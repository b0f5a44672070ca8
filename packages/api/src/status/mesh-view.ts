// core: pure

import type { MemberView, MeshStatus } from "@ringrift/mesh";
import { type MetricFamily, type MetricSample, stateSet } from "@ringrift/metrics";
import { counter, gauge, perLabelValue } from "@ringrift/metrics/internal";
import type { HealthCheckResult, StatusMember } from "@ringrift/protocol";
import { healthStatuses, maxMeshEntries, type StatusMesh } from "@ringrift/protocol/internal";

/** The mesh section of the status document. */
export function meshView(mesh: MeshStatus, credentials: HealthCheckResult | null): StatusMesh {
  return {
    leaseAgeSeconds: mesh.leaseAgeMs === null ? null : mesh.leaseAgeMs / 1000,
    leadership: mesh.leadership,
    massFailure: mesh.massFailure,
    agreed: mesh.agreed === null ? null : { stamp: mesh.agreed.stamp, confirmed: mesh.agreed.confirmed },
    accusations: mesh.members
      .filter(({ link }) => link !== "alive")
      .slice(0, maxMeshEntries)
      .map(statusMember),
    links: [...serverLinks(mesh), ...mesh.links.filter(({ role }) => role === "agent")].slice(
      0,
      maxMeshEntries,
    ),
    refused: mesh.refused,
    refusedPeers: mesh.refusedPeers,
    warnings: mesh.warnings,
    proof: mesh.proof,
    credentials,
  };
}

/** A member, with the fields that older clients expect. */
export function statusMember({ address: _, ...member }: MemberView): StatusMember {
  return { ...member, accusers: member.unreachableFrom };
}

/** The mesh metrics. Label values are only servers, keys and constants, which bounds their cardinality. */
export function meshFamilies(mesh: MeshStatus, credentials: HealthCheckResult | null): MetricFamily[] {
  const { availability, changes } = mesh.leadership;
  const { keyExpiresAt, certificateExpiresAt } = mesh.proof;
  const accusers = mesh.members.flatMap(({ link, unreachableFrom }) =>
    link === "alive" ? [] : unreachableFrom,
  );
  const perServer = (value: (link: MeshStatus["links"][number]) => number): MetricSample[] =>
    serverLinks(mesh).map((link) => ({
      labels: { peer: link.peer, direction: link.direction },
      value: value(link),
    }));
  return [
    gauge(
      "ringrift_leader_lease_age_seconds",
      "Seconds since a quorum last confirmed the leader. Exported only by the leader.",
      mesh.leaseAgeMs === null ? null : mesh.leaseAgeMs / 1000,
    ),
    gauge(
      "ringrift_leadership_availability_ratio",
      "Fraction of the last hour (or of the uptime, if shorter) with a known leader, 0 to 1.",
      availability,
    ),
    counter("ringrift_leader_changes_total", "Total leader or term changes seen by this node.", changes),
    gauge(
      "ringrift_quorum_voters",
      "Number of reachable voters. With etcd, 1 if etcd is usable.",
      mesh.quorum.have,
    ),
    gauge("ringrift_quorum_voters_needed", "Number of voters required for quorum.", mesh.quorum.need),
    gauge(
      "ringrift_mesh_mass_failure_suspects",
      "Suspect agents that are not declared down because of a mass failure; 0 otherwise.",
      mesh.massFailure?.suspects ?? 0,
    ),
    gauge(
      "ringrift_mesh_accusations",
      "Nodes that are suspect or down, by the server that cannot reach them.",
      countBy("accuser", accusers),
    ),
    gauge(
      "ringrift_mesh_links",
      "Open connections by peer role.",
      countBy(
        "role",
        mesh.links.map(({ role }) => role),
      ),
    ),
    gauge(
      "ringrift_mesh_key_links",
      "Open connections by signing key. Node keys are counted under the cluster key they derive from.",
      countBy(
        "kid",
        mesh.links.flatMap(({ kid }) => kid?.split("/")[0] ?? []),
      ),
    ),
    gauge(
      "ringrift_mesh_link_age_seconds",
      "Age of each server connection in seconds.",
      perServer(({ sinceSeconds }) => sinceSeconds),
    ),
    gauge(
      "ringrift_mesh_link_heard_age_seconds",
      "Seconds since the last message from each server.",
      perServer(({ heardSeconds }) => heardSeconds),
    ),
    gauge(
      "ringrift_mesh_link_waiting_bytes",
      "Bytes queued for each server.",
      perServer(({ waitingBytes }) => waitingBytes),
    ),
    gauge(
      "ringrift_mesh_key_expiry_timestamp_seconds",
      "Expiry time of the current signing key.",
      keyExpiresAt,
    ),
    gauge(
      "ringrift_mesh_certificate_expiry_timestamp_seconds",
      "Expiry time of this node's certificate.",
      certificateExpiresAt,
    ),
    gauge(
      "ringrift_mesh_credentials_status",
      "Certificate and keyring expiry status, 1 for the current status. Absent without credentials.",
      credentials === null ? [] : stateSet(healthStatuses, credentials.status, {}, "status"),
    ),
    counter(
      "ringrift_mesh_refused_total",
      "Total rejected peers by reason.",
      perLabelValue("reason", mesh.refused),
    ),
  ];
}

function serverLinks(mesh: MeshStatus): MeshStatus["links"] {
  return mesh.links.filter(({ role }) => role === "server");
}

function countBy(label: string, values: readonly string[]): MetricSample[] {
  const groups = [...Map.groupBy(values, (value) => value)];
  return groups.map(([value, { length }]) => ({ labels: { [label]: value }, value: length }));
}
