apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ringshard
spec:
  # Most pods must run for any to serve, so keep three or more.
  replicas: 3
  serviceName: ringshard-nodes
  # A node is not ready without a majority, so the pods must not wait for each other.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector:
    matchLabels:
      app.kubernetes.io/name: ringshard
  template:
    metadata:
      labels:
        app.kubernetes.io/name: ringshard
    spec:
      # After its preStop hook, a pod hands its keys over within --shutdown-timeout.
      terminationGracePeriodSeconds: 75
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: ringshard
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: ringshard
      containers:
        - name: ringshard
          image: ringshard
          # Where a pod is not told its zone, its machine counts as one.
          command: [sh, -c, 'exec ringshard cache --availability-zone="${ZONE:-$MACHINE}" "$@"', ringshard]
          args:
            # The copies of each key. With 3, the loss of a pod costs no keys.
            - --replicas=1
            # The service has all pods. The first three are named too, so that they count before they have addresses.
            - --join=ringshard-0.ringshard-nodes:6379,ringshard-1.ringshard-nodes:6379,ringshard-2.ringshard-nodes:6379,ringshard-nodes:6379
            - --node-id=$(POD_NAME)
            # A pod keeps its name, but not its address.
            - --cluster-announce-hostname=$(POD_NAME).ringshard-nodes.$(POD_NAMESPACE).svc
            - --shutdown-timeout=60
            - --memcached-udp-port=0
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
            - name: MACHINE
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: RINGSHARD_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: ringshard
                  key: password
            - name: RINGSHARD_CLUSTER_SECRET
              valueFrom:
                secretKeyRef:
                  name: ringshard
                  key: cluster-secret
          ports:
            - name: redis
              containerPort: 6379
            - name: http
              containerPort: 8080
            - name: memcached
              containerPort: 11211
            - name: peers
              containerPort: 16379
          # maxmemory defaults to half of the limit.
          resources:
            requests:
              cpu: "1"
              memory: 2Gi
            limits:
              memory: 2Gi
          livenessProbe:
            httpGet:
              path: /livez
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 30
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 2
            timeoutSeconds: 2
          # The Service sends new connections for a moment after a pod is deleted.
          lifecycle:
            preStop:
              exec:
                command: [sleep, "5"]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
---
# For clients. Any ready node serves any key.
apiVersion: v1
kind: Service
metadata:
  name: ringshard
spec:
  selector:
    app.kubernetes.io/name: ringshard
  ports:
    - name: redis
      port: 6379
    - name: http
      port: 8080
    - name: memcached
      port: 11211
---
# Gives each pod its name in DNS, also before it is ready.
apiVersion: v1
kind: Service
metadata:
  name: ringshard-nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: ringshard
  ports:
    - name: redis
      port: 6379
    - name: peers
      port: 16379
---
# A majority of the pods must stay.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ringshard
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: ringshard
---
# Only the nodes have any use for the peer port.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: ringshard
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: ringshard
  ingress:
    - ports:
        - port: redis
        - port: http
        - port: memcached
    - ports:
        - port: peers
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: ringshard
