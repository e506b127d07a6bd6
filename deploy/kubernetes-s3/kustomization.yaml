# The cluster of ../kubernetes, with drawings and backups in the buckets given to `init`.
# Write ACCESS_KEY_ID:SECRET_ACCESS_KEY to the file `s3-keys` here first. See docs/operators/containers.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: millpool
resources: [../kubernetes]
secretGenerator:
  - name: millpool
    behavior: merge
    options: { disableNameSuffixHash: true }
    files: [s3-keys]
patches:
  - target: { kind: StatefulSet }
    patch: |
      - { op: replace, path: /spec/volumeClaimTemplates/0/spec/resources/requests/storage, value: 10Gi }
