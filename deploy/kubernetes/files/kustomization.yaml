# Keeps uploads on a volume that all coordinators mount.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [volume.yaml]
patches:
  - target: { kind: StatefulSet, name: triad-coordinator }
    patch: |
      - { op: add, path: /spec/template/spec/containers/0/env/-, value: { name: TRIAD_FILES, value: /var/lib/triad-files } }
      - { op: add, path: /spec/template/spec/containers/0/volumeMounts/-, value: { name: files, mountPath: /var/lib/triad-files } }
      - { op: add, path: /spec/template/spec/volumes/-, value: { name: files, persistentVolumeClaim: { claimName: triad-files } } }
