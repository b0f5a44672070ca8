import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { type AlertMessages, completeReceiver, receiverForms } from "@ringrift/notify";
import { targetTag } from "@ringrift/notify/internal";
import {
  type ReceiverList,
  RingRiftError,
  receiverKindsSchema,
  receiverListSchema,
  receiverListSchemaName,
  receiverSettingsSchema,
  receiverTestSchema,
} from "@ringrift/protocol";
import { isOwnerReceiver } from "@ringrift/protocol/internal";
import { z } from "zod";
import type { AlertParts } from "../alerts/alert-routes.ts";
import { decisionRefusals, refusedOrUndecided } from "../decisions/proposals.ts";
import { receiversHeadline } from "./receivers-headline.ts";

const fields = z.record(z.string(), z.string().max(500));
const receiverBody = receiverSettingsSchema
  .extend({ fields: fields.describe("Alternative to `target`: the fields listed by `/v1/receiver-types`.") })
  .partial()
  .required({ type: true })
  .strict()
  .meta({ id: "ReceiverBody" });
const fieldsResponse = z.object({ fields }).meta({ id: "ReceiverFields" });

export interface ReceiverParts extends Pick<AlertParts, "propose" | "wallSeconds"> {
  readonly notifier: AlertMessages;
  /** Whether the rules file names this receiver. */
  isInFile(name: string): boolean;
  /** @throws if a server is too old for the feature */
  assertUpgraded(feature: "owners" | "deadlines"): void;
}

/** Adds the routes that manage and test notification receivers. */
export function addReceiverRoutes(app: EndpointsApp, parts: ReceiverParts): void {
  const { notifier, propose, isInFile } = parts;
  const addRoute = routeAdder(app, "alerts and decisions", {
    ...decisionRefusals,
    RECEIVER_UNKNOWN: { status: 404, title: "Receiver not found" },
    SECOND_OWNER_RECEIVER: { status: 409, title: "Rejected" },
    SERVER_TOO_OLD: { status: 409, title: "Upgrade required" },
    RECEIVER_IN_FILE: { status: 409, title: "Rejected" },
  });
  const list = (name?: string): ReceiverList => {
    const rows = notifier.rows().map((row) => ({ ...row, isInFile: isInFile(row.name) }));
    return {
      schema: receiverListSchemaName,
      receivers: rows.filter((row) => name === undefined || row.name === name),
      headline: receiversHeadline(rows),
      timestamp: parts.wallSeconds(),
    };
  };
  const isKnown = (name: string): boolean => list(name).receivers.length > 0;
  const refuseUnknown = (name: string): never => {
    throw new RingRiftError(`Receiver ${name} was not found.`, {
      code: "RECEIVER_UNKNOWN",
      nextStep: "List receivers with: ringrift notify",
    });
  };

  addRoute("GET /v1/receivers", {
    does: "Lists notification receivers and their delivery status.",
    role: "viewer",
    answers: { 200: receiverListSchema },
    handle: () => list(),
  });
  addRoute("GET /v1/receiver-types", {
    does: "Lists receiver types and their configuration fields.",
    role: "viewer",
    answers: { 200: receiverKindsSchema },
    handle: () => ({ types: receiverForms.list(), example: receiverForms.example() }),
  });
  addRoute("POST /v1/receivers", {
    does: "Creates a notification receiver, or replaces the one with the same name.",
    role: "admin",
    audit: ({ body }) => `Save receiver ${body.name ?? body.type} (${body.type})`,
    body: receiverBody,
    answers: { 200: receiverListSchema, ...refusedOrUndecided },
    handle: async ({ body: { fields = {}, ...body } }) => {
      const { type, name = type } = body;
      if (isInFile(name)) refuseInFile(name, "Change");
      const before = notifier.settingsOf(name);
      const target = body.target ?? receiverForms.targetOf(type, fields, before);
      const receiver = completeReceiver({ ...body, target });
      if (receiver.waitForAutomation) parts.assertUpgraded("deadlines");
      if (isOwnerReceiver(receiver)) {
        parts.assertUpgraded("owners");
        const other = notifier.rows().find((row) => isOwnerReceiver(row) && row.name !== name);
        if (other !== undefined) refuseSecondOwnerReceiver(other.name);
      }
      await propose({ type: "set_receiver", receiver });
      const replaced = before && { hasNewTarget: targetTag(before) !== targetTag(receiver) };
      return { ...list(receiver.name), ...(replaced && { replaced }) };
    },
  });
  const onReceiver = { parameters: { name: "Receiver name." } };
  const noReceiver = "Receiver not found.";
  addRoute("GET /v1/receivers/:name/fields", {
    ...onReceiver,
    does: "Returns a receiver's configuration, without secrets.",
    role: "admin",
    answers: { 200: fieldsResponse, 404: noReceiver },
    handle: ({ name }) => ({
      fields: receiverForms.valuesOf(notifier.settingsOf(name) ?? refuseUnknown(name)),
    }),
  });
  addRoute("DELETE /v1/receivers/:name", {
    ...onReceiver,
    does: "Removes a receiver.",
    role: "admin",
    audit: ({ name }) => `Remove receiver ${name}`,
    answers: { 200: receiverListSchema, 404: noReceiver, ...refusedOrUndecided },
    handle: async ({ name }) => {
      if (!isKnown(name)) refuseUnknown(name);
      await propose({ type: "remove_receiver", name });
      return isInFile(name) ? refuseInFile(name, "Remove") : list();
    },
  });
  addRoute("POST /v1/receivers/:name/test", {
    parameters: { ...onReceiver.parameters, user: "The user to notify, for an owner receiver." },
    // The status is 200 even if the receiver rejects the notification.
    does: "Sends a test notification from this server and returns the receiver's response.",
    role: "admin",
    audit: ({ name }) => `Request a test notification for receiver ${name}`,
    answers: { 200: receiverTestSchema, 404: noReceiver },
    handle: async ({ name, user }) => (await notifier.test(name, user)) ?? refuseUnknown(name),
  });
}

function refuseInFile(name: string, verb: string): never {
  throw new RingRiftError(`Receiver ${name} is defined in the rules file.`, {
    code: "RECEIVER_IN_FILE",
    nextStep: `${verb} it in that file on every server. The file is reloaded within 1 minute.`,
  });
}

function refuseSecondOwnerReceiver(existing: string): never {
  throw new RingRiftError(`There can be only one owner receiver, and ${existing} is one.`, {
    code: "SECOND_OWNER_RECEIVER",
    nextStep: `Remove it first: ringrift notify remove ${existing}`,
  });
}
