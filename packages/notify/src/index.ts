export {
  AlertMessages,
  type AlertMessagesOptions,
  type AlertSource,
  type SavedOutage,
  type ServerFacts as ServerSight,
} from "./alert-messages.ts";
export type { Message } from "./message.ts";
export {
  type NotificationFacts,
  type NotificationStep,
  stepNotifications,
} from "./plan/step-notifications.ts";
export type { Receiver, ReceiverType } from "./receiver.ts";
export { completeReceiver } from "./settings.ts";
