# Create the folder `alliance` here first. See docs/operators/containers.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: millpool
resources: [millpool.yaml]
images:
  - { name: millpool, newName: registry.example.org/millpool, newTag: 0.5.0 }
secretGenerator:
  - name: millpool
    # With a fixed name, renewed certificates reach the pods without a restart.
    options: { disableNameSuffixHash: true }
    files:
      - alliance/ca.pem
      - alliance/operator-token
      - millpool-0.toml=alliance/node-1/scheduler.toml
      - millpool-0.pem=alliance/node-1/node.pem
      - millpool-0.key=alliance/node-1/node.key
      - millpool-1.toml=alliance/node-2/scheduler.toml
      - millpool-1.pem=alliance/node-2/node.pem
      - millpool-1.key=alliance/node-2/node.key
      - millpool-2.toml=alliance/node-3/scheduler.toml
      - millpool-2.pem=alliance/node-3/node.pem
      - millpool-2.key=alliance/node-3/node.key
      # For init's --web-tls-cert /etc/millpool/web.pem --web-tls-key /etc/millpool/web.key:
      # - alliance/web.pem
      # - alliance/web.key
