import { everywhere, services, setting } from "./declare-setting.ts";

/** Authentication of API clients. */
export const accessSettings = [
  setting("API_TOKEN_FILE", {
    kind: "file",
    default: null,
    secret: true,
    programs: everywhere,
    meaning:
      "file containing the API token for write requests; if unset, only root and the service user on the local host can make changes or read logs; required behind a proxy",
  }),
  setting("TOKEN_TO_READ", {
    kind: "flag",
    default: "false",
    programs: services,
    meaning:
      "require the API token for read access: API clients send it as a bearer token, and dashboard users sign in with it",
  }),
];
