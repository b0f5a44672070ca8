# `ringrift manual kubernetes` explains the values that people change. Each server shows the same at /manual/kubernetes.
image:
  repository: localhost/ringrift
  tag: "" # empty: the version of this chart
  pullPolicy: IfNotPresent
  pullSecrets: [] # such as [{ name: registry }]

# The name of your own Secret with the keys mesh.keys and api-token. Empty: the chart makes one and keeps it.
existingSecret: ""

# Variables for all programs, such as RINGRIFT_LOG_LEVEL: debug. `ringrift manual settings` lists them.
settings: {}

# True: `helm uninstall` leaves the servers' volumes and the agents' files.
keepData: false

servers:
  count: 3 # 1, 3, 5 or 7
  listed: null # once `ringrift servers` has changed the list: the number of servers in it. Null: the list follows count
  storage: 1Gi # for each server. Empty: no volume, and its history ends with its pod
  storageClass: null # null: the default class
  drain: false # true: the servers may cordon nodes
  publicUrl: "" # where people open the page, such as an Ingress
  rules: "" # the text of a rules file, see `ringrift manual rules`
  resources: { requests: { cpu: 50m, memory: 192Mi }, limits: { memory: 2Gi } }
  priorityClassName: "" # empty: the chart's own, which takes no other pod's place
  nodeSelector: {}
  tolerations: []
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

agent:
  nodeSelector: {} # empty: every Linux node
  runtimeClassName: "" # such as nvidia
  expectedGpus: null # null: as many as the node has had
  jobLabel: "" # your own label of pods that names their job
  resources: { requests: { cpu: 10m, memory: 128Mi }, limits: { memory: 1Gi } }
  priorityClassName: ""
  tolerations: [{ operator: Exists }]
  maxUnavailable: 10%
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

serviceMonitor:
  enabled: null # null: where the Prometheus Operator is installed
  labels: {} # by which your Prometheus finds it, such as release: prometheus
