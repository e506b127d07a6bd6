# The cluster of ../kubernetes, with drawings and backups on a ReadWriteMany volume, as before 0.2.0. See docs/operators/containers.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: millpool
resources: [../kubernetes, claim.yaml]
patches:
  - target: { kind: StatefulSet }
    patch: |
      - { op: replace, path: /spec/volumeClaimTemplates/0/spec/resources/requests/storage, value: 10Gi }
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: millpool }
      spec:
        template:
          spec:
            containers:
              - name: scheduler
                # These override the settings files.
                env:
                  - { name: MILLPOOL_DRAWINGS, value: /shared/drawings }
                  - { name: MILLPOOL_BACKUPS, value: /shared/backups }
                volumeMounts:
                  - { name: shared, mountPath: /shared }
            volumes:
              - name: shared
                persistentVolumeClaim: { claimName: shared }
