import type { StatusMember } from "@ringrift/protocol";
import { capitalized, type LeaderAnswer, type MemberList } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { Advice } from "../advice.tsx";
import { useAnswer } from "../ask.ts";
import { AutomationCard } from "../automation.tsx";
import { State } from "../sign.tsx";
import { type Column, Table } from "../table.tsx";
import { span } from "../words.ts";
import { Page } from "./page.tsx";
import { ScoreCard } from "./score.tsx";

const columns: readonly Column<StatusMember>[] = [
  { name: "Member", value: ({ id }) => id },
  { name: "Role", value: ({ role }) => role, choice: true },
  {
    name: "Connection",
    value: ({ link, retired }) => (retired == null ? link : "retired"),
    show: ({ link, retired }) => (retired == null ? <State state={link} /> : "retired"),
    choice: true,
  },
  {
    name: "Last seen",
    value: ({ lastSeenSeconds }) => lastSeenSeconds,
    show: ({ lastSeenSeconds }) => (lastSeenSeconds === null ? "never" : `${span(0, lastSeenSeconds)} ago`),
  },
  { name: "Version", value: ({ version }) => version, choice: true },
  { name: "Reason", value: ({ reason, retired }) => retired?.reason ?? reason, isText: true },
];

/** Who leads, by which majority, and every member. */
export function ClusterPage(): JSX.Element {
  const leader = useAnswer<LeaderAnswer>("v1/leader", 2);
  const members = useAnswer<MemberList>("v1/members", 5);
  return (
    <>
      <Page title="Cluster" answer={leader}>
        {leader.value !== null && <Leader answer={leader.value} />}
      </Page>
      <AutomationCard />
      <ScoreCard />
      <Page title="Members" answer={members}>
        <Table
          label="members"
          columns={columns}
          rows={members.value?.members ?? []}
          keyOf={({ id }) => id}
          empty="No members."
        />
      </Page>
    </>
  );
}

function Leader({ answer }: { answer: LeaderAnswer }): JSX.Element {
  const { leaderId, epoch, quorum, mesh } = answer;
  const { etcd, detail, tolerance, problem } = answer.election;
  return (
    <>
      <p>
        {problem === null ? (
          <b>{leaderId} is the leader</b>
        ) : (
          <b class="critical">■ {capitalized(problem.summary)}</b>
        )}{" "}
        <span class="dim">(epoch {epoch})</span>
      </p>
      <p>
        {detail} {tolerance}
      </p>
      {problem !== null && (
        <p>
          {problem.impact} <Advice text={problem.action} />
        </p>
      )}
      {problem === null &&
        etcd?.unavailableTo.map((name) => (
          <p key={name} class="warning">
            ▲ {name} cannot use etcd.
          </p>
        ))}
      <ul>
        {quorum.voters.map(({ id, reachable }) => (
          <li key={id}>
            <State state={reachable ? "alive" : "down"} /> {id}
          </li>
        ))}
      </ul>
      {mesh.warnings.map((warning) => (
        <p key={warning} class="warning">
          ▲ {warning}
        </p>
      ))}
    </>
  );
}
