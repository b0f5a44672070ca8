export {
  createSchedule,
  type Schedule,
  type ScheduledCheck,
  type ScheduleOptions,
  type Timers,
} from "@ringrift/probe-kit";
