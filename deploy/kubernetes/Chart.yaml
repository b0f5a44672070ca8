apiVersion: v2
name: ringrift
description: Health monitoring for GPU training clusters
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.27.0-0"
