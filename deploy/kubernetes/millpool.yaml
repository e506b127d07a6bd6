apiVersion: v1
kind: Namespace
metadata:
  name: millpool
  labels:
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/warn: restricted
---
# Gives each pod a name, such as millpool-0.nodes. Pods need each other's addresses to become ready.
apiVersion: v1
kind: Service
metadata: { name: nodes }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: millpool }
  ports:
    - { name: peers, port: 7401 }
    - { name: metrics, port: 7402 }
---
apiVersion: v1
kind: Service
metadata: { name: pool }
spec:
  type: LoadBalancer
  # Sign-in throttling needs the clients' own addresses.
  externalTrafficPolicy: Local
  selector: { app: millpool }
  ports:
    - { name: grpc, port: 7400 }
    - { name: web, port: 443, targetPort: 7480 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: millpool }
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: millpool }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: millpool }
spec:
  serviceName: nodes
  replicas: 3
  # No pod is ready until the cluster has formed.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: { app: millpool }
  template:
    metadata:
      labels: { app: millpool }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 20
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app: millpool }
      containers:
        - name: scheduler
          image: millpool
          command:
            - millpool-scheduler
            - --config=/etc/millpool/$(POD).toml
            - --tls-cert=/etc/millpool/$(POD).pem
            - --tls-key=/etc/millpool/$(POD).key
            - --data-dir=/var/lib/millpool/data
            - --metrics-listen=0.0.0.0:7402
            - --solver-threads=1
            - --log-format=json
          env:
            - name: POD
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
          readinessProbe:
            httpGet: { path: /health, port: 7402 }
            periodSeconds: 5
            timeoutSeconds: 3
          # Not /health: a restart does not bring a majority back.
          livenessProbe:
            httpGet: { path: /metrics, port: 7402 }
            periodSeconds: 20
            timeoutSeconds: 10
          startupProbe:
            httpGet: { path: /metrics, port: 7402 }
            timeoutSeconds: 5
            failureThreshold: 60
          # File analysis can take half of the memory limit; keep the limit above twice the coordinator's own use.
          resources:
            requests: { cpu: "2", memory: 4Gi }
            limits: { memory: 4Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: settings, mountPath: /etc/millpool, readOnly: true }
            - { name: data, mountPath: /var/lib/millpool }
      volumes:
        - name: settings
          secret: { secretName: millpool, defaultMode: 0440 }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          # The log, drawings and backups. Keep it different from the overlays' size: the API server then refuses to apply this
          # folder over an installation whose drawings are elsewhere.
          requests: { storage: 100Gi }
