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
  # The coordinators. Change this only to upgrade Triad.
  - { name: triad, newName: triad, newTag: local }
  # The workers. To deploy a new version of the team, change this tag and apply.
  - { name: triad-worker, newName: triad, newTag: local }
configMapGenerator:
  - { name: triad-nats, files: [nats.conf], options: { disableNameSuffixHash: true } }
  - { name: triad-cluster, files: [secrets/cluster.json], options: { disableNameSuffixHash: true } }
secretGenerator:
  # A change of these three restarts nothing, because the order matters (docs/production/secrets.md).
  - name: triad-api
    files: [token=secrets/api-token, next-token=secrets/api-token-next]
    options: { disableNameSuffixHash: true }
  - { name: triad-nats, envs: [secrets/nats.env], options: { disableNameSuffixHash: true } }
  - name: triad-context
    files: [key=secrets/context-key]
    options: { disableNameSuffixHash: true }
  # Its name has a hash of its content. So a change replaces the workers, one at a time.
  - { name: triad-team, envs: [secrets/team.env] }
