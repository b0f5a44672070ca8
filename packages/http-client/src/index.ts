export { type ClientTls, type ClientTlsFiles, loadClientTls } from "./client-tls.ts";
export { type ConnectionFault, type ConnectionProblem, connectionFault } from "./connection-fault.ts";
export { type HttpAnswer, HttpClient, type HttpQuestion, readBody } from "./http-client.ts";
