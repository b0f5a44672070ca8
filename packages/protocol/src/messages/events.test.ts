import { describe, expect, it } from "vitest";
import { checkEventData, type EventName, eventSchemas, readOccurrence, toCloudEvent } from "./events.ts";

describe("an event", () => {
  it("passes when its data fits its name's schema", () => {
    expect(() => checkEventData({ name: "QUORUM_LOST", data: { have: 1, need: 2 } })).not.toThrow();
  });

  it("is refused naming the event and the field", () => {
    expect(() => checkEventData({ name: "QUORUM_LOST", data: { have: -1, need: 2 } })).toThrow(
      expect.objectContaining({
        code: "EVENT_INVALID",
        message: expect.stringMatching(/QUORUM_LOST.*have/),
      }),
    );
  });

  it("becomes a CloudEvent with an id unique per emitter", () => {
    const data = { nodeId: "gpu-1", reason: "no response" };
    const event = {
      start: 3,
      number: 7,
      emitter: "a",
      name: "NODE_DOWN",
      time: 0,
      epoch: null,
      data,
    } as const;
    expect(toCloudEvent(event)).toEqual({
      specversion: "1.0",
      id: "a/3/7",
      source: "/ringrift/a",
      type: "io.ringrift.health.node_down",
      time: "1970-01-01T00:00:00.000Z",
      datacontenttype: "application/json",
      data,
    });
    expect(toCloudEvent({ ...event, epoch: "4-1" }).epoch).toBe("4-1");
  });
});

describe("an event of a later version", () => {
  const checkpoint = { step: 400, at: 890 };
  const ended = {
    ...{ nodeId: "gpu-1", job: { kind: "slurm", id: "7", name: "train", user: "alice" }, startedAt: 100 },
    ...{ gpus: 8, ranks: 8, failed: true, first: null, step: 400, loss: null, checkpoint },
  };

  it("is read without its new fields, at any depth", () => {
    const later = { ...ended, novelty: 1, checkpoint: { ...checkpoint, novelty: 2 } };
    expect(readOccurrence("JOB_ENDED", later)).toEqual({ name: "JOB_ENDED", data: ended });
    expect(readOccurrence("QUORUM_LOST", { have: 1, need: 2, novelty: 1 })?.data).toEqual({
      have: 1,
      need: 2,
    });
  });

  it("is not interpreted if its name is unknown or a known field is invalid", () => {
    expect(readOccurrence("NOVELTY", {})).toBeNull();
    expect(readOccurrence("constructor", {})).toBeNull();
    expect(readOccurrence("JOB_ENDED", { ...ended, gpus: "8" })).toBeNull();
  });
});

/** The events that 0.4.0 cannot read with any other field. Put new facts into a new event. */
const fieldsOfBaseline: Readonly<Record<string, string>> = {
  "HEALTH_CHECK_PASSED HEALTH_CHECK_FAILED": "nodeId reason state previous",
  "COORDINATOR_HEALTHY COORDINATOR_UNHEALTHY DAEMON_STARTED DAEMON_STOPPED DAEMON_DEGRADED":
    "nodeId daemon reason",
  "NODE_SUSPECT NODE_DOWN NODE_UP NODE_LEFT NODE_RETIRED NODE_UNRETIRED NODE_FORGOTTEN NODE_PARTS_ACCEPTED":
    "nodeId reason",
  UNEXPECTED_REBOOT: "nodeId reason bootId wasObserved",
  REBOOT_CAUSE: "nodeId reason bootId cause",
  NODE_RECOVERED: "nodeId reason durationSeconds",
  "NODE_DRAINED NODE_UNDRAINED": "nodeId reason scheduler",
  NODE_EMPTY: "nodeId reason scheduler action",
  RECOVERY_ADVISED: "nodeId reason command",
  RECOVERY_STARTED: "nodeId reason scheduler alertId",
  RECOVERY_FINISHED: "nodeId reason scheduler alertId durationSeconds",
  "ALERT_FIRING ALERT_RESOLVED":
    "alertId nodeId kind subject severity summary action durationSeconds returns explainedBy reason",
  ALERT_ACKNOWLEDGED: "alertId nodeId summary by reason",
  ALERTS_SILENCED: "silenceId nodeId what by reason until",
  MASS_FAILURE_HELD: "suspects agents",
  MASS_FAILURE_OVER: "heldSeconds",
  LEADER_ELECTED: "leaderId term",
  LEADER_LOST: "leaderId reason",
  "QUORUM_LOST QUORUM_RESTORED": "have need",
  DAEMON_FAILED: "nodeId daemon reason critical",
  GPU_ERROR: "nodeId gpu uuid reason action xid sxid pid program severity bootId at",
  JOB_ENDED: "nodeId job startedAt gpus ranks failed first reason step loss checkpoint",
  "CIRCUIT_OPENED CIRCUIT_CLOSED": "nodeId circuit state critical reason",
  "PIPELINE_PAUSED PIPELINE_RESUMED": "reasons",
  PIPELINE_STAGE_OVERDUE: "nodeId stage reason",
};

it.each(Object.entries(fieldsOfBaseline))("%s keeps the fields of 0.4.0", (names, fields) => {
  for (const name of names.split(" ") as EventName[]) {
    expect(Object.keys(eventSchemas[name].shape).join(" ")).toBe(fields);
    expect(eventSchemas[name].safeParse({ novelty: 1 }).error?.issues).toContainEqual(
      expect.objectContaining({ code: "unrecognized_keys" }),
    );
  }
});
