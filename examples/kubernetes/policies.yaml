# Any two pods may be in one group, and a group of three can do without one.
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
