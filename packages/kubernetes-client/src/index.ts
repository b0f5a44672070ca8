export { type Credentials, hasKubernetes, type KubernetesEnv, readCredentials } from "./credentials.ts";
export { type AskKubernetes, askKubernetes } from "./kubernetes-api.ts";
export { readPodLabels } from "./pod-labels.ts";
