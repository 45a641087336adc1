# Lets pre-stop.mjs read how many pods the StatefulSet is to have.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ringshard
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: ringshard
rules:
  - apiGroups: [apps]
    resources: [statefulsets/scale]
    resourceNames: [ringshard]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: ringshard
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: ringshard
subjects:
  - kind: ServiceAccount
    name: ringshard
