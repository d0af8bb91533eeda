apiVersion: config.lease-coordinator.dev/v1alpha1
kind: CoordinatorConfiguration
strategy: Rollout
