apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ringshard
spec:
  # Pods: at least --replicas below.
  replicas: 3
  serviceName: ringshard-nodes
  # A node is not ready without its group, so the pods must not wait for each other.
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
      serviceAccountName: ringshard
      # The limit for a drain. Any other stop takes seconds.
      terminationGracePeriodSeconds: 1800
      securityContext:
        runAsNonRoot: true
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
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
          command: [sh, -c, 'exec ringshard --availability-zone="${ZONE:-$MACHINE}" "$@"', ringshard]
          args:
            - --replicas=3
            # The first pod founds the cluster once most pods say that they have none. The service has all pods. The first
            # three are named too, so that they count before they have addresses.
            - --join=ringshard-0.ringshard-nodes:6379,ringshard-1.ringshard-nodes:6379,ringshard-2.ringshard-nodes:6379,ringshard-nodes:6379
            - --node-id=$(POD_NAME)
            # A pod keeps its name, but not its address.
            - --cluster-announce-hostname=$(POD_NAME).ringshard-nodes.$(POD_NAMESPACE).svc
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
          # /livez answers while the log is loaded, so no startup probe is needed.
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
          lifecycle:
            preStop:
              exec:
                command: [node, /hooks/pre-stop.mjs]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: hooks
              mountPath: /hooks
      volumes:
        - name: hooks
          configMap:
            name: ringshard-hooks
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 8Gi
