# docs/operate/containers.md explains these files.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - statefulset.yaml
  - services.yaml
  - policies.yaml
  - account.yaml
configMapGenerator:
  - name: ringshard-hooks
    files:
      - pre-stop.mjs
images:
  # Build the Dockerfile, push it, and name it here.
  - name: ringshard
    newName: registry.example.com/ringshard
    newTag: 0.6.0
