import { assertAddable, type Proposal } from "@ringrift/decisions/internal";
import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import { type AlertMessages, completeReceiver } from "@ringrift/notify";
import { receiverForms, targetTag } from "@ringrift/notify/internal";
import { type ReceiverSettings, RingRiftError } from "@ringrift/protocol";
import {
  type ReceiverList,
  receiverKindsSchema,
  receiverListSchema,
  receiverSettingsSchema,
  receiverTestSchema,
} from "@ringrift/protocol/internal";
import { z } from "zod";
import { decisionRefusals, refusedOrUndecided } from "../decisions/proposals.ts";
import { receiversHeadline } from "./receivers-headline.ts";

const fields = z.record(z.string(), z.string().max(500));
const receiverBody = receiverSettingsSchema
  .extend({
    fields: fields.describe("Alternative to `target`: the fields listed by `/v1/receiver-types`."),
    replace: z.boolean().describe("Replace the receiver with the same name, if there is one."),
  })
  .partial()
  .required({ type: true })
  .strict()
  .meta({ id: "ReceiverBody" });
const fieldsResponse = z.object({ fields }).meta({ id: "ReceiverFields" });

interface ReceiverParts {
  readonly notifier: AlertMessages;
  /** Whether the rules file names this receiver. */
  isInFile(name: string): boolean;
  propose(proposal: Proposal): Promise<unknown>;
  readonly wallSeconds: () => number;
}

export function addReceiverRoutes(app: EndpointsApp, parts: ReceiverParts): void {
  const { notifier, propose, isInFile } = parts;
  const addRoute = routeAdder(app, "alerts and decisions", {
    ...decisionRefusals,
    RECEIVER_UNKNOWN: { status: 404, title: "Receiver not found" },
    RECEIVER_EXISTS: { status: 409, title: "Receiver exists" },
    SECOND_OWNER_RECEIVER: { status: 409, title: "Rejected" },
    RECEIVER_IN_FILE: { status: 409, title: "Rejected" },
  });
  const list = (name?: string): ReceiverList => {
    const rows = notifier.rows().map((row) => ({ ...row, isInFile: isInFile(row.name) }));
    return {
      schema: "ringrift.receivers/1",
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
  /** The leader checks again, because only it can order concurrent additions. */
  const add = (receiver: ReceiverSettings): Promise<unknown> =>
    propose({ type: "add_receiver", receiver }).catch((error: unknown) => {
      // A leader of version 0.4.0 or older does not know this proposal.
      if (error instanceof RingRiftError && error.code === "PROPOSAL_INVALID")
        return propose({ type: "set_receiver", receiver });
      throw error;
    });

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
    does: "Creates a notification receiver. Changing an existing one requires `replace`.",
    role: "admin",
    audit: ({ body }) => `Save receiver ${body.name ?? body.type} (${body.type})`,
    body: receiverBody,
    answers: { 200: receiverListSchema, ...refusedOrUndecided },
    handle: async ({ body: { fields = {}, replace, ...body } }) => {
      const { type, name = type } = body;
      if (isInFile(name)) refuseInFile(name, "Change");
      const before = notifier.settingsOf(name);
      const target = body.target ?? receiverForms.targetOf(type, fields, before);
      const receiver = completeReceiver({ ...body, target });
      const kept = notifier.rows().filter((row) => !replace || row.name !== name);
      assertAddable(
        receiver,
        kept.flatMap((row) => notifier.settingsOf(row.name) ?? []),
      );
      await (replace ? propose({ type: "set_receiver", receiver }) : add(receiver));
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
      const wasInFile = isInFile(name);
      await propose({ type: "remove_receiver", name });
      return wasInFile ? refuseInFile(name, "Remove") : list();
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
