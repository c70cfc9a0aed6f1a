# SPDX-License-Identifier: GPL-2.0-only
#
# Creates an Experiment on a cron schedule. Its spec is in `experiment`, which the agents validate.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: experimentschedules.netchaos.dev
spec:
  group: netchaos.dev
  scope: Namespaced
  names: {kind: ExperimentSchedule, listKind: ExperimentScheduleList, plural: experimentschedules, singular: experimentschedule}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Schedule, type: string, jsonPath: .spec.schedule}
        - {name: Zone, type: string, jsonPath: .spec.timeZone}
        - {name: Last, type: date, jsonPath: .status.time}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata: {type: object}
            spec:
              type: object
              required: [schedule, experiment]
              properties:
                schedule:
                  type: string
                  description: "A cron expression, as in a CronJob: \"0 3 * * 1-5\", \"@daily\", \"@every 1h\"."
                timeZone: {type: string, description: "The time zone of `schedule`, such as Europe/Berlin. Defaults to UTC."}
                concurrencyPolicy:
                  type: string
                  enum: [Forbid, Allow]
                  description: "Whether an Experiment may start while the previous one is running. Defaults to Forbid."
                startingDeadlineSeconds: {type: integer, minimum: 0, description: "Skip an Experiment that would start later than this."}
                historyLimit: {type: integer, minimum: 1, description: "How many Experiments to keep. Defaults to 3."}
                experiment:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  description: The spec of the Experiments.
            status: {type: object, x-kubernetes-map-type: atomic, x-kubernetes-preserve-unknown-fields: true}
