# For common configurations, see `ringrift manual kubernetes`, or /manual/kubernetes on any server.
image:
  repository: localhost/ringrift
  tag: "" # Defaults to the chart version
  pullPolicy: IfNotPresent
  pullSecrets: [] # Example: [{ name: registry }]

# Enables TLS, requires a token for reading, and gives agents a key that cannot act as a server.
# Changing it on an existing release replaces the generated cluster key and API token.
secure: false

tls: # Requires secure
  existingSecret: "" # Server certificate with the keys tls.crt, tls.key and ca.crt. If empty, the chart generates a CA and preserves it
  ca: "" # Additional CA certificates (PEM) to trust. Required if Helm cannot read ca.crt from that Secret

networkPolicy: # Restricts connections to the servers
  enabled: false
  nodeCidrs: [] # Source addresses of the nodes, such as [10.0.0.0/16]. Required, because agents use the host network
  from: [] # Other allowed peers, such as [{ namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: monitoring } } }]

# Name of an existing Secret with the keys mesh.keys, api-token and viewer-token (optional without secure).
# If empty, the chart generates one and preserves it.
existingSecret: ""

# Environment variables for servers and agents, such as RINGRIFT_LOG_LEVEL: debug. See `ringrift manual settings`.
settings: {}

# If true, `helm uninstall` retains the server volumes and agent data.
keepData: false

# An existing etcd for leader election and replicated state. Setting or clearing the endpoints migrates the state.
etcd:
  endpoints: [] # Example: [https://etcd-0.etcd:2379]. If empty, the servers use the built-in election and ignore the Secrets
  caSecret: "" # Existing Secret with the key ca.crt. Defaults to the system CAs
  clientCertSecret: "" # Existing Secret with the keys tls.crt and tls.key
  authSecret: "" # Existing Secret with the keys username and password

servers:
  count: 3 # 1, 3, 5 or 7. With etcd, 2 servers tolerate one failure
  listed: null # Size of the server list after changing it with `ringrift servers`. If null, the list follows count
  storage: 1Gi # Volume size per server. If empty, no volume is created and history is lost with the pod
  storageClass: null # If null, uses the default StorageClass
  readNodes: true # Allow the servers to get, list and watch nodes, so that they discover topology labels and recognize nodes that are scaled down or deleted
  readPods: true # Allow the servers to list and watch pods, so that GPU usage includes idle allocations. Requires readNodes
  drain: false # Allow the servers to cordon nodes, for manual and automatic drains
  nodeConditions: false # Publish the node condition RingRiftDrainRecommended and an Event per alert
  publicUrl: "" # External dashboard URL, such as an Ingress address
  rules: "" # Contents of an alert rules file. See `ringrift manual rules`
  resources: { requests: { cpu: 50m, memory: 192Mi }, limits: { memory: 2Gi } }
  priorityClassName: "" # Defaults to the chart's non-preempting PriorityClass
  nodeSelector: {}
  tolerations: []
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

agent:
  existingSecret: "" # With secure and existingSecret: a separate Secret whose mesh.keys contains only the shared agent key
  nodeSelector: {} # Defaults to all Linux nodes
  runtimeClassName: "" # Example: nvidia
  expectedGpus: null # If null, uses each node's hardware baseline
  jobLabel: "" # Custom pod label that contains the job name
  resources: { requests: { cpu: 10m, memory: 128Mi }, limits: { memory: 1Gi } }
  priorityClassName: ""
  tolerations: [{ operator: Exists }]
  maxUnavailable: 10%
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

maintenance: # Validation and automatic repair. See `ringrift manual kubernetes-repair`
  enabled: false # Add a sidecar to the agent pods that runs GPU tests, support bundles and reboots. Requires servers.drain
  config: "" # Contents of maintenance.yaml. If empty, uses each node's /etc/ringrift/maintenance.yaml or the default tests
  resources: { requests: { cpu: 10m, memory: 64Mi } } # A limit also applies to the tests, and can make a healthy node fail them

serviceMonitor:
  enabled: null # If null, enabled when the Prometheus Operator is installed
  labels: {} # Labels that match your Prometheus serviceMonitorSelector, such as release: prometheus
  scrapeAgents: false # Scrape each agent directly, as needed above about 140 GPU nodes. Opens port 8791 on the nodes
