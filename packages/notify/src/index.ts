export {
  AlertMessages,
  type AlertMessagesOptions,
  type AlertSource,
  type SavedOutage,
  type ServerFacts as ServerSight,
  savedOutageSchema,
} from "./alert-messages.ts";
export type { Message } from "./message.ts";
export {
  type NotificationFacts,
  type NotificationStep,
  settleSeconds,
  stepNotifications,
} from "./plan/step-notifications.ts";
export type { Receiver, ReceiverType } from "./receiver.ts";
export { completeReceiver, receiverForms } from "./settings.ts";
