# An object of each kind that an API server does not create by itself, with the values that are easy to decode wrongly.
---
apiVersion: v1
kind: Namespace
metadata: {name: shop}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: widgets, kind: Widget}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: vaults.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: vaults, kind: Vault}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: web, namespace: shop}
data:
  boolean: "yes"
  number: "017"
  float: "1e3"
  time: "12:30:45"
  none: "~"
  empty: ""
  "n": "# not: a comment "
  lines: "one\n  two \n\n"
  indented: "  one\ntwo"
  blank: "\n"
  tab: "\tone\n\ttwo\n"
  makefile: "all:\n\ttrue\n  \n"
  windows: "one\r\ntwo\r\n"
  separator: "one\n---\ntwo\n...\n"
  controls: "\e[2J\x85\u2028\u202e\ufeff\nend"
  long: "a value with more than eighty characters,  which a writer of YAML may want to fold at its spaces "
binaryData: {bytes: AP8=, nothing: ""}
---
apiVersion: v1
kind: Secret
metadata: {name: web, namespace: shop}
stringData: {password: web}
immutable: false
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: web, namespace: shop}
automountServiceAccountToken: false
---
apiVersion: v1
kind: Pod
metadata: {name: web, namespace: shop}
spec:
  securityContext: {runAsUser: 0, supplementalGroups: [1, 2]}
  terminationGracePeriodSeconds: 0
  containers:
    - name: web
      image: web
      resources: {limits: {cpu: 500m, memory: 1Gi}}
      env: [{name: CPU, valueFrom: {resourceFieldRef: {resource: limits.cpu}}}, {name: A, valueFrom: {secretKeyRef: {name: web, key: a}}}]
      livenessProbe: {httpGet: {port: http}}
      readinessProbe: {grpc: {port: 9}}
  volumes: [{name: a, configMap: {name: web}}, {name: b, emptyDir: {}}, {name: c, projected: {}}]
---
apiVersion: v1
kind: PodTemplate
metadata: {name: web, namespace: shop}
template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web}]}}
---
apiVersion: v1
kind: ReplicationController
metadata: {name: web, namespace: shop}
spec: {replicas: 0, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web}]}}}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: shop}
spec: {type: NodePort, ports: [{port: 80, targetPort: 8080}]}
---
apiVersion: v1
kind: Endpoints
metadata: {name: web, namespace: shop}
subsets: [{addresses: [{ip: 192.0.2.1}], ports: [{port: 80}]}]
---
apiVersion: v1
kind: Event
metadata: {name: web, namespace: shop}
involvedObject: {kind: Pod, name: web, namespace: shop}
firstTimestamp: "2026-01-02T03:04:05Z"
---
apiVersion: v1
kind: LimitRange
metadata: {name: web, namespace: shop}
spec: {limits: [{type: Container, max: {cpu: "4"}}]}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: web, namespace: shop}
spec: {hard: {count/things.example.com: "9"}}
---
apiVersion: v1
kind: Node
metadata: {name: web}
spec: {taints: [{key: a, effect: NoSchedule}]}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: web}
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /srv}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: web, namespace: shop}
spec: {accessModes: [ReadWriteOnce], storageClassName: "", resources: {requests: {storage: 1Gi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web}]}}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: web, namespace: shop}
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web}]}}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: web, namespace: shop}
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: web, namespace: shop}
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web}]}}
  volumeClaimTemplates: [{metadata: {name: a}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
---
apiVersion: apps/v1
kind: ControllerRevision
metadata: {name: web, namespace: shop}
revision: 0
data: {spec: {a: [1, null]}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: web, namespace: shop}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: web, image: web}]}}, backoffLimit: 0}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: web, namespace: shop}
spec:
  schedule: "@daily"
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: web, image: web}]}}, backoffLimit: 0}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web, namespace: shop}
spec: {maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web, namespace: shop}
spec: {maxUnavailable: 0, selector: {matchLabels: {app: web}}}
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: web, namespace: shop}
spec: {renewTime: "2026-01-02T03:04:05.000600Z"}
---
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: web}
spec: {request: REQUEST, signerName: example.com/web, usages: [client auth]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web, namespace: shop}
addressType: IPv4
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web, namespace: shop}
spec: {rules: [{http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: web}
spec: {controller: example.com/web}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web, namespace: shop}
spec: {podSelector: {}, ingress: [{}]}
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: web}
handler: web
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: web}
value: -5
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: web, namespace: shop}
rules: [{apiGroups: [""], resources: [pods], verbs: [get]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: web, namespace: shop}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: web}
subjects: [{kind: ServiceAccount, name: web, namespace: shop}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: web}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: web}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: web}
subjects: [{kind: ServiceAccount, name: web, namespace: shop}]
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: web}
provisioner: example.com/web
---
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata: {name: web}
spec: {}
---
apiVersion: storage.k8s.io/v1
kind: CSINode
metadata: {name: web}
spec: {drivers: []}
---
apiVersion: storage.k8s.io/v1
kind: CSIStorageCapacity
metadata: {name: web, namespace: shop}
storageClassName: web
capacity: 1Ti
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttachment
metadata: {name: web}
spec: {attacher: example.com, nodeName: web, source: {persistentVolumeName: web}}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
metadata: {name: web}
driverName: example.com
parameters: {speed: high}
---
apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: web}
spec: {}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata: {name: web, namespace: shop}
spec:
  devices: {requests: [{name: gpu, exactly: {deviceClassName: web}}], config: [{opaque: {driver: example.com, parameters: {speed: 1.5}}}]}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: web, namespace: shop}
spec:
  spec:
    devices: {requests: [{name: gpu, exactly: {deviceClassName: web}}], config: [{opaque: {driver: example.com, parameters: {speed: 1.5}}}]}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: web}
spec:
  driver: example.com
  allNodes: true
  pool: {name: web, generation: 0, resourceSliceCount: 1}
  devices: [{name: a, attributes: {fast: {bool: false}}, capacity: {memory: {value: 1Gi}}}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: web}
webhooks:
  - name: web.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig: {url: "https://127.0.0.1:1/"}
    rules: [{operations: [CREATE], apiGroups: [unused.example.com], apiVersions: [v1], resources: [things]}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: web}
webhooks:
  - name: web.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig: {url: "https://127.0.0.1:1/"}
    rules: [{operations: [CREATE], apiGroups: [unused.example.com], apiVersions: [v1], resources: [things]}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: web}
spec:
  validations: [{expression: "true"}]
  matchConstraints:
    resourceRules: [{operations: [CREATE], apiGroups: [unused.example.com], apiVersions: [v1], resources: [things]}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: web}
spec: {policyName: web, validationActions: [Warn]}
---
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicy
metadata: {name: web}
spec:
  reinvocationPolicy: Never
  mutations: [{patchType: JSONPatch, jsonPatch: {expression: "[JSONPatch{op: 'remove', path: '/a'}]"}}]
  matchConstraints:
    resourceRules: [{operations: [CREATE], apiGroups: [unused.example.com], apiVersions: [v1], resources: [things]}]
---
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicyBinding
metadata: {name: web}
spec: {policyName: web}
---
apiVersion: coordination.k8s.io/v1beta1
kind: LeaseCandidate
metadata: {name: web, namespace: shop}
spec: {leaseName: web, binaryVersion: 1.34.0, emulationVersion: 1.34.0, strategy: OldestEmulationVersion}
---
apiVersion: resource.k8s.io/v1alpha3
kind: DeviceTaintRule
metadata: {name: web}
spec: {taint: {key: a, effect: NoSchedule}}
---
apiVersion: internal.apiserver.k8s.io/v1alpha1
kind: StorageVersion
metadata: {name: example.com.things}
spec: {}
---
apiVersion: example.com/v1
kind: Widget
metadata: {name: web, namespace: shop}
spec: {size: 9007199254740991, ratio: 0.1, parts: [{a: []}, [b]]}
---
apiVersion: example.com/v1
kind: Vault
metadata: {name: web, namespace: shop}
spec: {}
