apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: triad-files }
spec:
  # Add a `storageClassName` that offers this mode, such as one of NFS. Without one, the coordinators stay Pending.
  accessModes: [ReadWriteMany]
  resources: { requests: { storage: 20Gi } }
