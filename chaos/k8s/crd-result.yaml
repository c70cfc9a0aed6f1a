# SPDX-License-Identifier: GPL-2.0-only
#
# A Result holds a chunk of a node's record or, as NAME-chaos, the report of a run. It is like a ConfigMap, but a separate
# kind, so that the agents need no permission to write ConfigMaps. It is garbage-collected with the object of its run.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: results.netchaos.dev}
spec:
  group: netchaos.dev
  scope: Namespaced
  names: {kind: Result, listKind: ResultList, plural: results, singular: result}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            data: {description: 'summary.json, junit.xml', type: object, additionalProperties: {type: string}}
            binaryData:
              description: 'In base64: report.html.gz, or a part of a record.'
              type: object
              additionalProperties: {type: string}
