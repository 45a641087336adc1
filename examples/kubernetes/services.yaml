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
# Gives each pod its name in DNS, also before it is ready and while it drains.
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
