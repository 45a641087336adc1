# docs/operate/containers.md explains these files.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ringshard.yaml
images:
  # Build the Dockerfile, push it, and name it here.
  - name: ringshard
    newName: registry.example.com/ringshard
    newTag: 0.6.0
