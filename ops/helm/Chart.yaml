apiVersion: v2
name: pylota-webhooks
description: A webhook service, as one pod with a volume or several on PostgreSQL
type: application
version: 1.0.0
