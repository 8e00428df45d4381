# A cluster in the namespace `triad`. It needs an image that the nodes can pull:
#
#   scripts/bootstrap && node_modules/.bin/node deploy/prepare.ts kubernetes    # identity, token, passwords; once
#   kubectl apply -k deploy/kubernetes/first-start                               # only for the first start, when the stores are empty
#   kubectl -n triad rollout status statefulset/triad-coordinator
#   kubectl apply -k deploy/kubernetes/cluster                                   # afterwards: an empty store then means lost data
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: triad
resources: [namespace.yaml, nats.yaml, coordinators.yaml, workers.yaml, network.yaml]
# A shared volume for uploads. With a bucket, remove this line and give the coordinators TRIAD_FILES=s3://BUCKET.
components: [../files]
images:
  - { name: triad, newName: triad, newTag: local }
generatorOptions: { disableNameSuffixHash: true }
configMapGenerator:
  - { name: triad-nats, files: [nats.conf] }
  - { name: triad-cluster, files: [secrets/cluster.json] }
secretGenerator:
  - { name: triad-api, files: [token=secrets/api-token] }
  - { name: triad-nats, envs: [secrets/nats.env] }
  - { name: triad-context, files: [key=secrets/context-key] }
  - { name: triad-team, envs: [secrets/team.env] }
